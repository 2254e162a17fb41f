using System.Globalization;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that edit the CRUSH tree: the locations, weights and classes of devices and buckets.</summary>
internal sealed class CrushCommands(OsdMapWriter writer)
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer, OsdStartupCommands startup)
    {
        var handlers = new CrushCommands(writer);
        return new CommandHandlers()
            .Write("osd crush create-or-move", handlers.CreateOrMove, startup.CheckLocation)
            .Write("osd crush set", handlers.SetItemOrMap)
            .Write("osd crush add", call => handlers.Set(call, "add"))
            .Write("osd crush set-device-class", handlers.SetClass, startup.CheckClass)
            .Write("osd crush rm-device-class", handlers.RemoveClass)
            .Write("osd crush add-bucket", handlers.AddBucket)
            .Write("osd crush move", handlers.Move)
            .Write("osd crush link", handlers.Link)
            .Write("osd crush rename-bucket", handlers.RenameBucket)
            .Write("osd crush rm", handlers.Remove)
            .Write("osd crush remove", handlers.Remove)
            .Write("osd crush unlink", handlers.Remove)
            .Write("osd crush reweight", handlers.Reweight)
            .Write("osd crush reweight-subtree", handlers.ReweightSubtree)
            .Write("osd crush reweight-all", _ => handlers.ReweightAll())
            .Write("osd crush swap-bucket", handlers.Swap)
            .Write("osd setcrushmap", call => handlers.SetMap(call, call.Arguments.FindInteger("prior_version")))
            .Commands;
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome CreateOrMove(CommandCall call)
    {
        var (osd, location) = (call.Arguments.Osd(), call.Arguments.Location());
        var weight = call.Arguments.Real("weight");
        RequireOsd(osd);
        var editor = new CrushEditor(Pending.Crush);
        var shown = OsdStartupCommands.DescribeMove(call);
        if (!editor.CreateOrMove(osd, CrushEditor.ToWeight(weight), $"osd.{osd}", location))
        {
            return Unchanged($"create-or-move updated {shown}");
        }

        return Changed(editor, $"create-or-move updating {shown}");
    }

    // 'osd crush set' has two forms: it places one OSD, or it replaces the whole map with the command's input.
    private CommandOutcome SetItemOrMap(CommandCall call)
    {
        if (call.Input.IsEmpty || call.Arguments.Has("weight"))
        {
            return Set(call, "set");
        }

        var versionArgument = call.Arguments.Has("prior_version") ? "prior_version" : "id";
        return SetMap(call, call.Arguments.FindInteger(versionArgument));
    }

    private CommandOutcome Set(CommandCall call, string subcommand)
    {
        var (osd, location) = (call.Arguments.Osd(), call.Arguments.Location());
        var weight = call.Arguments.Real("weight");
        RequireOsd(osd);
        var editor = new CrushEditor(Pending.Crush);
        var isKnown = editor.Exists($"osd.{osd}");
        if (subcommand == "set" && !isKnown)
        {
            throw new CommandException(Errno.NotFound, $"unable to set item id {osd} name 'osd.{osd}' weight {NumberFormat.Number(weight)} "
                + $"at location {OsdArguments.Text(location)}: does not exist");
        }

        var shown =
            $"item id {osd} name 'osd.{osd}' weight {NumberFormat.Number(weight)} at location {OsdArguments.Text(location)} to crush map";
        if (subcommand == "add" && !editor.IsAt(osd, location))
        {
            editor.Insert(osd, CrushEditor.ToWeight(weight), $"osd.{osd}", location); // Unlike 'set', 'add' keeps the existing links.
            return Changed(editor, $"add {shown}");
        }

        var changes = editor.Update(osd, CrushEditor.ToWeight(weight), $"osd.{osd}", location);
        var reply = $"set {shown}";
        return changes ? Changed(editor, reply) : Unchanged(reply);
    }

    private CommandOutcome SetClass(CommandCall call)
    {
        var className = call.Arguments.String("class");
        var ids = call.Arguments.Strings("ids");
        var editor = new CrushEditor(Pending.Crush);
        var text = new StringBuilder();
        List<int> done = [];
        foreach (var osd in Named(ids))
        {
            if (!Pending.Exists(osd))
            {
                text.Append(CultureInfo.InvariantCulture, $"osd.{osd} does not exist. ");
            }
            else if (editor.Classes.SetClass(osd, $"osd.{osd}", className))
            {
                done.Add(osd);
            }
            else
            {
                text.Append(OsdStartupCommands.DescribeSameClass(osd, className));
            }
        }

        text.Append(CultureInfo.InvariantCulture, $"set osd(s) {string.Join(',', done)} to class '{className}'");
        return done.Count > 0 ? Changed(editor, text.ToString()) : Unchanged(text.ToString());
    }

    private CommandOutcome RemoveClass(CommandCall call)
    {
        var editor = new CrushEditor(Pending.Crush);
        var text = new StringBuilder();
        List<int> done = [];
        foreach (var osd in Named(call.Arguments.Strings("ids")))
        {
            if (!Pending.Exists(osd))
            {
                text.Append(CultureInfo.InvariantCulture, $"osd.{osd} does not exist. ");
            }
            else if (editor.Classes.RemoveClass(osd))
            {
                done.Add(osd);
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $"osd.{osd} belongs to no class, ");
            }
        }

        text.Append(CultureInfo.InvariantCulture, $"done removing class of osd(s): {string.Join(',', done)}");
        return done.Count > 0 ? Changed(editor, text.ToString()) : Unchanged(text.ToString());
    }

    private IReadOnlyList<int> Named(IReadOnlyList<string> ids) =>
        OsdArguments.IsAll(ids) ? [.. Enumerable.Range(0, Pending.MaxOsd).Where(Pending.Exists)] : OsdArguments.Ids(ids);

    private CommandOutcome AddBucket(CommandCall call)
    {
        var (name, typeName) = (call.Arguments.String("name"), call.Arguments.String("type"));
        var location = call.Arguments.Location();
        var editor = new CrushEditor(Pending.Crush);
        if (editor.Exists(name))
        {
            return Unchanged($"bucket '{name}' already exists");
        }

        var type = editor.FindType(typeName) ?? throw new CommandException(Errno.Invalid, $"type '{typeName}' does not exist");
        if (type == 0)
        {
            throw new CommandException(Errno.Invalid, $"type '{typeName}' is for devices, not buckets");
        }

        editor.AddBucket(name, type);
        if (location.Count == 0)
        {
            return Changed(editor, $"added bucket {name} type {typeName} to crush map");
        }

        editor.Link(name, location);
        return Changed(editor, $"added bucket {name} type {typeName} to location {OsdArguments.Text(location)}");
    }

    private CommandOutcome Move(CommandCall call)
    {
        var (name, location) = (call.Arguments.String("name"), call.Arguments.Location());
        var editor = new CrushEditor(Pending.Crush);
        var id = editor.FindItem(name) ?? throw new CommandException(Errno.NotFound, $"item {name} does not exist");
        var shown = $"item id {id} name '{name}' to location {OsdArguments.Text(location)} in crush map";
        if (editor.IsAt(id, location))
        {
            return Unchanged($"no need to move {shown}");
        }

        editor.Move(name, location);
        return Changed(editor, $"moved {shown}");
    }

    private CommandOutcome Link(CommandCall call)
    {
        var (name, location) = (call.Arguments.String("name"), call.Arguments.Location());
        var editor = new CrushEditor(Pending.Crush);
        var id = editor.FindItem(name) ?? throw new CommandException(Errno.NotFound, $"item {name} does not exist");
        if (editor.IsAt(id, location))
        {
            return Unchanged($"no need to move item id {id} name '{name}' to location {OsdArguments.Text(location)} in crush map");
        }

        editor.Link(name, location);
        return Changed(editor, $"linked item id {id} name '{name}' to location {OsdArguments.Text(location)} in crush map");
    }

    private CommandOutcome RenameBucket(CommandCall call)
    {
        var (from, to) = (call.Arguments.String("srcname"), call.Arguments.String("dstname"));
        var editor = new CrushEditor(Pending.Crush);
        if (editor.FindItem(from) is not { } id)
        {
            return editor.Exists(to)
                ? Unchanged($"srcname = '{from}' does not exist and dstname = '{to}' already exists")
                : throw new CommandException(Errno.NotFound, $"srcname '{from}' does not exist");
        }

        if (editor.Exists(to))
        {
            throw new CommandException(Errno.Exists, $"dstname = '{to}' already exists");
        }

        if (id >= 0)
        {
            throw new CommandException(20, $"srcname = '{from}' is not a bucket because its id = {id} is >= 0");
        }

        editor.RenameBucket(id, to);
        return Changed(editor, $"renamed bucket {from} into {to}");
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var name = call.Arguments.String("name");
        var editor = new CrushEditor(Pending.Crush);
        if (editor.FindItem(name) is not { } id)
        {
            return Unchanged($"device '{name}' does not appear in the crush map");
        }

        var isUnlink = call.Arguments.Prefix == "osd crush unlink";
        var isUsedByRule = editor.Rules.IsTaken(id) || editor.Classes.IsTaken(id);
        Refuse.If(!isUnlink && isUsedByRule, Errno.Busy, "(16) Device or resource busy");
        int? ancestor = call.Arguments.Find("ancestor") is { } above ? Existing(above, "ancestor") : null;
        var wasLinked = editor.Detach(id, ancestor);
        if (!wasLinked && (ancestor is not null || isUsedByRule))
        {
            return Unchanged($"item {id} does not appear in that position");
        }

        if (!wasLinked && isUnlink && id >= 0)
        {
            return Unchanged($"device '{name}' does not appear in the crush map");
        }

        // This applies even if the bucket has another parent, because only 'unlink' may move the data of a whole bucket.
        Refuse.If(!isUnlink && editor.BucketOf(id) is { Items.Count: > 0 }, Errno.NotEmpty, "(39) Directory not empty");
        if (!isUnlink && editor.WeightOf(id) is null)
        {
            editor.Remove(id);
        }

        return Changed(editor, $"removed item id {id} name '{name}' from crush map");
    }

    private CommandOutcome Reweight(CommandCall call)
    {
        var (name, weight) = (call.Arguments.String("name"), call.Arguments.Real("weight"));
        var editor = new CrushEditor(Pending.Crush);
        var id = editor.FindItem(name) ?? throw new CommandException(Errno.NotFound, $"device '{name}' does not appear in the crush map");
        if (id < 0)
        {
            throw new CommandException(Errno.Invalid, $"device '{name}' is not a leaf in the crush map");
        }

        editor.Reweight(id, CrushEditor.ToWeight(weight));
        return Changed(editor, $"reweighted item id {id} name '{name}' to {NumberFormat.Number(weight)} in crush map");
    }

    private CommandOutcome ReweightSubtree(CommandCall call)
    {
        var (name, weight) = (call.Arguments.String("name"), call.Arguments.Real("weight"));
        var editor = new CrushEditor(Pending.Crush);
        var id = editor.FindItem(name) ?? throw new CommandException(Errno.NotFound, $"device '{name}' does not appear in the crush map");
        if (id >= 0)
        {
            throw new CommandException(Errno.Invalid, $"device '{name}' is not a subtree in the crush map");
        }

        editor.ReweightSubtree(id, CrushEditor.ToWeight(weight));
        return Changed(editor, $"reweighted subtree id {id} name '{name}' to {NumberFormat.Number(weight)} in crush map");
    }

    private CommandOutcome ReweightAll()
    {
        var editor = new CrushEditor(Pending.Crush);
        editor.RecomputeWeights();
        return Changed(editor, "reweighted crush hierarchy");
    }

    private CommandOutcome Swap(CommandCall call)
    {
        var (source, target) = (call.Arguments.String("source"), call.Arguments.String("dest"));
        var (first, second) = (Existing(source, "source"), Existing(target, "dest"));
        Refuse.If(
            Pending.Crush.ParentOf(first) is not null && !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"source item {source} is not an orphan bucket; pass --yes-i-really-mean-it to proceed anyway");
        var editor = new CrushEditor(Pending.Crush);
        editor.Swap(first, second);
        return Changed(editor, $"swapped bucket of {source} to {target}");
    }

    private int Existing(string name, string role) =>
        Pending.Crush.FindItem(name) ?? throw new CommandException(Errno.NotFound, $"{role} item {name} does not exist");

    private CommandOutcome SetMap(CommandCall call, long? priorVersion)
    {
        if (Pending.NewCrush is not null)
        {
            return CommandOutcome.Retry; // The new map would overwrite the pending CRUSH changes.
        }

        var current = Pending.CrushVersion;
        CrushMap map;
        try
        {
            map = new WireReader(call.Input.Span).Read<CrushMap>().CountDevices();
        }
        catch (WireFormatException error)
        {
            throw new CommandException(
                Errno.Invalid,
                call.Input.IsEmpty
                    ? "Failed to parse crushmap: End of buffer. Pass the output of 'crushtool -c' with -i"
                    : $"Failed to parse crushmap: {error.Message}. It must be the output of 'crushtool -c' or 'ceph osd getcrushmap'");
        }

        if (priorVersion is { } prior && prior != current)
        {
            return prior == current - 1 && WireWriter.Encode(map).AsSpan().SequenceEqual(WireWriter.Encode(Pending.Crush))
                ? CommandOutcome.Reply(Version(current)) // The client is retrying the change that was committed last.
                : throw new CommandException(
                    Errno.PermissionDenied,
                    $"prior_version {prior} != crush version {current}: the map has changed. Apply your change again to the map that "
                    + "'ceph osd getcrushmap' returns now");
        }

        if (CrushMapCheck.FindFault(Pending, map) is { } fault)
        {
            throw new CommandException(Errno.Invalid, fault);
        }

        Pending.NewCrush = map;
        return CommandOutcome.AfterCommit(Version(current + 1));
    }

    private static CommandResult Version(int version) => CommandResult.FromStatus(version.ToString(CultureInfo.InvariantCulture));

    private void RequireOsd(int osd)
    {
        if (!Pending.Exists(osd))
        {
            throw new CommandException(Errno.NotFound, $"osd.{osd} does not exist.  create it before updating the crush map");
        }
    }

    private CommandOutcome Changed(CrushEditor editor, string status)
    {
        Pending.NewCrush = editor.Build(writer.Context.Config.Get(MonitorKeys.UpdatesWeightSets));
        return CommandOutcome.AfterCommit(CommandResult.FromStatus(status));
    }

    // The command may be a no-op only because of a pending change. The reply must then wait until that change is committed.
    private CommandOutcome Unchanged(string status)
    {
        var reply = CommandResult.FromStatus(status);
        return Pending.NewCrush is null ? CommandOutcome.Reply(reply) : CommandOutcome.AfterCommit(reply);
    }
}
