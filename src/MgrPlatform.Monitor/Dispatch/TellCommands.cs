using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>The general <c>ceph tell mon.a …</c> commands. They work without a quorum.</summary>
internal static class TellCommands
{
    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor) => new CommandHandlers(CommandCatalog.MonitorTell)
        .Read("version", call => Version(monitor.Version, call))
        .Read("mon_status", call => call.Json(
            json => MonitorStatus.Write(json, monitor), prettyByDefault: true))
        .Read("sessions", call => Sessions(monitor, call))
        .Read("log flush", call => FlushLog(monitor, call))
        .Read("log reopen", call => FlushLog(monitor, call))
        .Read("quorum exit", _ => Withdraw(monitor, true))
        .Read("quorum enter", _ => Withdraw(monitor, false))
        .Read("sync_force", call => ForceSync(monitor, call))
        .Read("help", Help)
        .Commands;

    private static CommandResult Version(CephBuild version, CommandCall call) => call.Json(
        json =>
        {
            json.WriteStartObject();
            json.WriteString("version", version.ShortVersion);
            json.WriteString("release", version.ReleaseName);
            json.WriteString("release_type", version.ReleaseType);
            json.WriteEndObject();
        },
        prettyByDefault: true);

    private static CommandResult FlushLog(MonitorContext monitor, CommandCall call)
    {
        monitor.Effects.Add(new MonitorEffect.FlushLog());
        return call.Json(new JsonObject());
    }

    /// <summary>
    /// Implements <c>quorum exit</c> and <c>quorum enter</c>. A withdrawn monitor steps down at the end of this step, and then
    /// ignores the other monitors.
    /// </summary>
    private static CommandResult Withdraw(MonitorContext monitor, bool isWithdrawn)
    {
        Refuse.If(
            isWithdrawn && monitor.MonMap.Ranks.Count == 1, Errno.Invalid, "the only monitor cannot exit the quorum; stop it instead");
        monitor.IsWithdrawn = isWithdrawn;
        return CommandResult.FromStatus(isWithdrawn
            ? $"stopped responding to quorum; to rejoin, run 'ceph daemon mon.{monitor.Name} quorum enter' or restart it"
            : "started responding to quorum");
    }

    private static CommandResult ForceSync(MonitorContext monitor, CommandCall call)
    {
        Refuse.If(
            monitor.Quorum.Count - 1 <= monitor.MonMap.Ranks.Count / 2,
            Errno.Busy,
            $"cannot sync mon.{monitor.Name}: the other monitors must have a quorum without it; see 'ceph mon stat'");
        Refuse.If(
            !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"this replaces the store of mon.{monitor.Name} with a copy from another monitor; pass --yes-i-really-mean-it");
        monitor.IsSyncWanted = true;
        return CommandResult.FromStatus($"mon.{monitor.Name} will leave the quorum, sync its store and rejoin; see its log for progress");
    }

    private static CommandResult Help(CommandCall call) => call.Json(
        json =>
        {
            json.WriteStartObject();
            foreach (var command in CommandCatalog.MonitorTell.Declarations)
            {
                json.WriteString(command.Prefix, command.Description);
            }

            json.WriteEndObject();
        },
        prettyByDefault: true);

    private static CommandResult Sessions(MonitorContext monitor, CommandCall call) => call.Json(
        json =>
        {
            json.WriteStartArray();
            foreach (var session in monitor.Sessions)
            {
                json.WriteStartObject();
                json.WriteString("name", string.Create(CultureInfo.InvariantCulture, $"{session.PeerType.ToName()}.{session.GlobalId}"));
                json.WriteString("entity_name", session.Name.ToString());
                json.WriteStartObject("addrs");
                json.WriteStartArray("addrvec");
                foreach (var address in session.Addresses.Addresses)
                {
                    WriteAddress(address);
                }

                json.WriteEndArray();
                json.WriteEndObject();
                json.WritePropertyName("socket_addr");
                WriteAddress(session.Socket);
                json.WriteString("con_type", session.PeerType.ToName());
                json.WriteNumber("con_features", (ulong)session.Features);
                json.WriteString("con_features_hex", ((ulong)session.Features).ToString("x", CultureInfo.InvariantCulture));
                json.WriteString("con_features_release", "luminous");
                json.WriteBoolean("open", true);
                json.WriteStartObject("caps");
                json.WriteString("text", session.Caps.Text);
                json.WriteEndObject();
                json.WriteBoolean("authenticated", true);
                json.WriteNumber("global_id", session.GlobalId);
                json.WriteString("global_id_status", "reclaim_ok");
                json.WriteNumber("osd_epoch", 0);
                json.WriteString("remote_host", "");
                json.WriteEndObject();
            }

            json.WriteEndArray();

            void WriteAddress(EntityAddress address)
            {
                json.WriteStartObject();
                json.WriteString("type", EntityAddress.ToTypeName(address.Type));
                json.WriteString("addr", address.ToAddress());
                json.WriteNumber("nonce", address.Nonce);
                json.WriteEndObject();
            }
        },
        prettyByDefault: true);
}
