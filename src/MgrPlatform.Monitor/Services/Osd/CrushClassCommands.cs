using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The <c>osd crush class</c> commands that create, remove and rename device classes. As in Ceph, a class that no device or rule
/// uses is dropped at the next change of the tree.
/// </summary>
internal static class CrushClassCommands
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer) => new CommandHandlers()
        .Write("osd crush class create", call => Edit(writer.Pending, call, Create))
        .Write("osd crush class rm", call => Edit(writer.Pending, call, Remove))
        .Write("osd crush class rename", call => Edit(writer.Pending, call, Rename))
        .Commands;

    private static CommandOutcome Edit(PendingOsdMap map, CommandCall call, Func<PendingOsdMap, CrushEditor, CommandArguments, string> edit)
    {
        var editor = new CrushEditor(map.Crush);
        var status = edit(map, editor, call.Arguments);
        map.NewCrush = editor.Build();
        return CommandOutcome.AfterCommit(status);
    }

    private static string Create(PendingOsdMap map, CrushEditor editor, CommandArguments arguments)
    {
        var name = arguments.String("class");
        return map.Crush.FindClass(name) is null
            ? $"created class {name} with id {editor.Classes.GetOrAddClass(name)} to crush map"
            : $"class '{name}' already exists";
    }

    private static string Remove(PendingOsdMap map, CrushEditor editor, CommandArguments arguments)
    {
        var name = arguments.String("class");
        if (map.Crush.FindClass(name) is not { } id)
        {
            return "";
        }

        Refuse.If(
            map.Crush.ItemClasses.Any(item => item.Value == id && editor.Rules.IsTaken(item.Key)),
            Errno.Busy,
            $"class '{name}' still referenced by crush_rule(s); see 'ceph osd crush rule ls-by-class {name}'");
        var profiles = string.Join(',', map.Preview().Client.ErasureCodeProfiles
            .Where(profile => profile.Value.GetValueOrDefault("crush-device-class") == name).Select(static profile => profile.Key));
        Refuse.If(profiles.Length > 0, Errno.Busy, $"class '{name}' is still referenced by erasure-code-profile(s): {profiles}");
        editor.Classes.Delete(id);
        return $"removed class {name} with id {id} from crush map";
    }

    private static string Rename(PendingOsdMap map, CrushEditor editor, CommandArguments arguments)
    {
        var (from, to) = (arguments.String("srcname"), arguments.String("dstname"));
        var (source, isTaken) = (map.Crush.FindClass(from), map.Crush.FindClass(to) is not null);
        if (source is not { } id)
        {
            return isTaken ? $"already renamed to '{to}'" : throw new CommandException(Errno.NotFound, $"class '{from}' does not exist");
        }

        Refuse.If(isTaken, Errno.Exists, $"class '{to}' already exists");
        editor.Classes.Rename(id, to);
        return $"rename class '{from}' to '{to}'";
    }
}
