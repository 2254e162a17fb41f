using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The commands that create an OSD: they allocate an ID for its UUID, and store its keys and device class. Provisioning tools
/// retry these commands, so the same UUID always gets the same ID.
/// </summary>
internal sealed class OsdCreationCommands(OsdMapWriter writer)
{
    private const uint FullWeight = 0x10000;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new OsdCreationCommands(writer);
        return new CommandHandlers()
            .Write("osd new", call => handlers.New(call, OsdSecrets.Read(call.Input)))
            .Write("osd create", call => handlers.New(call, OsdSecrets.Read(default)))
            .Commands;
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome New(CommandCall call, OsdSecrets secrets)
    {
        if (writer.Keys?.IsWriteable == false)
        {
            return CommandOutcome.Retry; // The keys and the map must change in the same proposal.
        }

        var uuid = Guid.Empty;
        if (call.Arguments.Find("uuid") is { } text && !Guid.TryParse(text, out uuid))
        {
            throw new CommandException(Errno.Invalid, $"invalid uuid value '{text}'.");
        }

        int? wanted = call.Arguments.Has("id") ? call.Arguments.Osd() : null;
        var limit = writer.Context.Config.Get(MonitorKeys.MaxOsds); // The map's per-OSD arrays grow to the highest ID.
        if (wanted < 0 || wanted >= limit)
        {
            throw new CommandException(Errno.Invalid, $"invalid osd id {wanted}: it must be from 0 to {limit - 1}");
        }

        if (uuid != Guid.Empty && Pending.FindOsd(uuid) is { } known)
        {
            return ReplyForExisting(call, known, wanted, uuid, secrets);
        }

        var id = wanted ?? FirstFree();
        if (Pending.Removes(id))
        {
            return CommandOutcome.Retry;
        }

        if (wanted is not null && Pending.Exists(id) && !Pending.StateOf(id).HasFlag(OsdState.Destroyed))
        {
            throw new CommandException(IdInUseErrno(call), $"osd.{id} is already in use: destroy it first");
        }

        _ = writer.Keys?.Has(id, uuid, secrets);
        SetClass(id, secrets.DeviceClass);
        if (id >= Pending.MaxOsd)
        {
            Pending.NewMaxOsd = id + 1;
        }

        writer.Keys?.Make(id, uuid, secrets);
        if (secrets.Cephx is not null)
        {
            writer.ProposeImmediately(); // The keys are proposed immediately, and the map must go with them.
        }

        if (!Pending.Exists(id))
        {
            Pending.SetWeight(id, FullWeight); // A nonzero weight sets the OSD's 'exists' bit.
        }

        Pending.SetBits(id, OsdState.Destroyed, isSet: false);
        Pending.SetBits(id, OsdState.New, isSet: true);
        if (uuid != Guid.Empty)
        {
            Pending.NewUuid[id] = uuid;
        }

        return CommandOutcome.AfterCommit(Id(call, id));
    }

    private static int IdInUseErrno(CommandCall call) => call.Arguments.Prefix == "osd create" ? Errno.Invalid : Errno.Exists;

    // Handles a retry for an existing OSD, which never stores keys. The OSD's keys may have been removed on purpose, and only a
    // client with auth caps may give it new ones.
    private CommandOutcome ReplyForExisting(CommandCall call, int osd, int? wanted, Guid uuid, OsdSecrets secrets)
    {
        if (wanted is { } other && other != osd)
        {
            throw new CommandException(Errno.Exists, $"uuid {uuid} already in use for different id {osd}");
        }

        if (writer.Keys?.Has(osd, uuid, secrets) == false)
        {
            throw new CommandException(
                Errno.Exists,
                $"osd.{osd} exists but secrets do not match: nothing was stored. 'ceph auth get osd.{osd}' shows its key, "
                + "and 'ceph auth import' sets one");
        }

        return Pending.NewUuid.ContainsKey(osd) ? CommandOutcome.AfterCommit(Id(call, osd)) : CommandOutcome.Reply(Id(call, osd));
    }

    // The class from the provisioning tool takes precedence over the class that the OSD detects when it starts.
    private void SetClass(int osd, string? className)
    {
        if (string.IsNullOrEmpty(className))
        {
            return;
        }

        var editor = new CrushEditor(Pending.Crush);
        if (editor.Classes.ClassOf(osd) is null && editor.Classes.SetClass(osd, $"osd.{osd}", className))
        {
            Pending.NewCrush = editor.Build();
        }
    }

    private int FirstFree()
    {
        var id = 0;
        while (Pending.Exists(id))
        {
            id++;
        }

        return id;
    }

    private static CommandResult Id(CommandCall call, int id) => call.IsPlain
        ? CommandResult.Success($"{id}\n")
        : call.Json(json =>
        {
            json.WriteStartObject();
            json.WriteNumber("osdid", id);
            json.WriteEndObject();
        });
}
