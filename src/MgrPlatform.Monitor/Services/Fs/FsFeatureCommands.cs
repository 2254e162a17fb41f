using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>The commands for the features that a file system requires of MDS daemons and clients, and for its mirroring peers.</summary>
internal sealed class FsFeatureCommands(FsWriter writer)
{
    private const int Bits = 64;

    private PendingFsMap Pending => writer.Pending;

    public static IReadOnlyList<MonitorCommand> Of(FsWriter writer)
    {
        var commands = new FsFeatureCommands(writer);
        return new CommandHandlers()
            .Write("fs compat", commands.ChangeCompat)
            .Write("mds compat rm_compat", call => commands.ChangeDefault("rm_compat", call))
            .Write("mds compat rm_incompat", call => commands.ChangeDefault("rm_incompat", call))
            .Write("fs required_client_features", commands.RequireOfClients)
            .Write("fs mirror enable", call => commands.Mirror(call, static info => info with { Mirrored = true }))
            .Write("fs mirror disable", call => commands.Mirror(call, static _ => MirrorInfo.None))
            .Write("fs mirror peer_add", commands.AddPeer)
            .Write("fs mirror peer_remove", commands.RemovePeer)
            .Commands;
    }

    private static (CompatSet Changed, string Status) Edit(CompatSet set, string operation, CommandArguments arguments)
    {
        if (operation.Split('_') is not [("add" or "rm") and var action, ("compat" or "incompat") and var kind])
        {
            throw new CommandException(Errno.Invalid, $"subop '{operation}' not recognized");
        }

        var number = arguments.Integer("feature") is > 0 and < Bits and var given
            ? (ulong)given
            : throw new CommandException(Errno.Invalid, "Invalid feature");
        var names = (kind == "compat" ? set.Compatible : set.Incompatible).Names.ToImmutableSortedDictionary();
        var known = names.GetValueOrDefault(number);
        var name = arguments.String("feature_str", "");
        var status = $"{(known is null ? "already " : "")}removed {kind} feature {number}";
        if (action == "add")
        {
            Refuse.If(name.Length == 0, Errno.Invalid, "adding a feature requires a feature string");
            Refuse.If(known is not null && known != name, Errno.Exists, $"feature with differing name `{known}' exists");
            status = known is null ? $"added {kind} feature F({number}, \"{name}\")" : "feature already exists";
        }

        names = action == "add" ? names.SetItem(number, name) : names.Remove(number);
        var features = new CompatFeatures(names.Keys.Aggregate(0UL, static (mask, bit) => mask | (1UL << (int)bit)), names);
        return (kind == "compat" ? set with { Compatible = features } : set with { Incompatible = features }, status);
    }

    private CommandOutcome ChangeCompat(CommandCall call)
    {
        var filesystem = FsChangeCommands.Find(Pending, call);
        Refuse.If(filesystem.MdsMap.Up.Count > 0, Errno.Busy, "file system must be failed or down; use `ceph fs fail` to bring down");
        var (changed, status) = Edit(filesystem.MdsMap.Compat, call.Arguments.String("subop"), call.Arguments);
        Pending.ChangeFilesystem(filesystem.Id, map => map with { Compat = changed });
        return CommandOutcome.AfterCommit(status);
    }

    private CommandOutcome ChangeDefault(string operation, CommandCall call)
    {
        var (changed, status) = Edit(Pending.Map.Compat, operation, call.Arguments);
        Pending.Change(map => map with { Compat = changed });
        return CommandOutcome.AfterCommit(status);
    }

    private CommandOutcome RequireOfClients(CommandCall call)
    {
        var filesystem = FsChangeCommands.Find(Pending, call);
        var feature = call.Arguments.String("val");
        var bit = Enumerable.Range(0, Bits).FirstOrDefault(one => feature == $"{one}" || feature == MdsMap.ClientFeatureName(one), -1);
        var name = MdsMap.ClientFeatureName(bit);
        Refuse.If(name is "unknown" or "reserved", Errno.Invalid, $"Invalid feature name: {feature}; see 'ceph fs feature ls'");
        var before = filesystem.MdsMap.RequiredClientFeatures.FirstOrDefault(0UL);
        var adds = call.Arguments.String("subop") == "add";
        var after = adds ? before | (1UL << bit) : before & ~(1UL << bit);
        Pending.ChangeFilesystem(filesystem.Id, map => map with { RequiredClientFeatures = after == 0 ? [] : [after] });
        if (after == before)
        {
            return CommandOutcome.AfterCommit($"feature '{name}' is already {(adds ? "set" : "unset")}");
        }

        return CommandOutcome.AfterCommit(
            adds ? $"added feature '{name}' to required_client_features" : $"removed feature '{name}' from required_client_features");
    }

    private CommandOutcome AddPeer(CommandCall call)
    {
        if (call.Arguments.String("remote_cluster_spec").Split('@', 2) is not [var client, var cluster])
        {
            throw new CommandException(Errno.Invalid, "invalid remote cluster spec -- should be <client>@<cluster>");
        }

        var peer = new MirrorPeer(call.Arguments.String("uuid"), client, cluster, call.Arguments.String("remote_fs_name"));
        return Peers(call).Any(known => known.Uuid == peer.Uuid || known with { Uuid = peer.Uuid } == peer)
            ? Mirror(call, static info => info, "peer already exists")
            : Mirror(
                call, info => info with { Peers = [.. info.Peers.Append(peer).OrderBy(static one => one.Uuid, StringComparer.Ordinal)] });
    }

    private CommandOutcome RemovePeer(CommandCall call)
    {
        var uuid = call.Arguments.String("uuid");
        var status = Peers(call).Any(peer => peer.Uuid == uuid) ? "" : $"cannot find peer with uuid: {uuid}";
        return Mirror(call, info => info with { Peers = [.. info.Peers.Where(peer => peer.Uuid != uuid)] }, status);
    }

    private IReadOnlyList<MirrorPeer> Peers(CommandCall call) => FsChangeCommands.Find(Pending, call).MirrorInfo is { Mirrored: true } info
        ? info.Peers
        : throw new CommandException(Errno.Invalid, $"Mirroring not enabled for filesystem '{call.Arguments.String("fs_name")}'");

    private CommandOutcome Mirror(CommandCall call, Func<MirrorInfo, MirrorInfo> change, string status = "")
    {
        var id = FsChangeCommands.Find(Pending, call).Id;
        Pending.Change(map => map with
        {
            Filesystems = [.. map.Filesystems.Select(one => one.Id == id ? one with { MirrorInfo = change(one.MirrorInfo) } : one)],
        });
        return CommandOutcome.AfterCommit(status);
    }
}
