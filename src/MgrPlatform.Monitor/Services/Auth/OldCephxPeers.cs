using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>Finds the daemons and clients that predate <c>aes256k</c>. They also do not notice a wipe of the service keys.</summary>
internal static class OldCephxPeers
{
    private const int MaxListed = 5;

    private static readonly Version TentacleSince = new(20, 2, 4);
    private static readonly Version SquidSince = new(19, 2, 6);

    /// <summary>A client reports only its features, which do not reveal the point release.</summary>
    public static bool IsOldClient(MonitorSession session) =>
        session.PeerType == EntityType.Client && (session.Features & (Features.ServerSquid | Features.ServerTentacle)) == 0;

    public static IEnumerable<string> Daemons(MonitorContext monitor) => monitor.PaxosServices.SelectMany(static service =>
        RunningDaemons.Snapshot(service)
            .Where(daemon => service.DaemonKind != "mon" && IsOldDaemon(daemon.Value))
            .Select(daemon => $"{service.DaemonKind}.{daemon.Key}"));

    /// <summary>Runs on the leader, which knows the clients of the other monitors from their last reports.</summary>
    public static IEnumerable<string> Clients(MonitorContext monitor, MonitorSession caller)
    {
        var own = monitor.Sessions
            .Where(session => IsOldClient(session) && session.GlobalId != caller.GlobalId)
            .Select(static session => session.Name.ToString());
        var others = monitor.Quorum
            .Where(rank => rank != monitor.Rank)
            .Select(rank => monitor.MonMap.Ranks[rank])
            .Where(monitor.Service<HealthService>().MayHaveOldClients)
            .Select(static name => $"clients of mon.{name}");
        return own.Distinct().Concat(others);
    }

    public static void RequireConfirmation(CommandCall call, IReadOnlyList<string> peers, string harm)
    {
        var listed = string.Join(", ", peers.Take(MaxListed)) + (peers.Count > MaxListed ? $" and {peers.Count - MaxListed} more" : "");
        Refuse.If(
            peers.Count > 0 && !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"{harm}: {listed}. See 'ceph versions' and 'ceph tell mon.* sessions' for all of them. "
                + $"Upgrade them to at least Ceph {SquidSince} or {TentacleSince}, or pass --yes-i-really-mean-it");
    }

    private static bool IsOldDaemon(IReadOnlyDictionary<string, string> metadata)
    {
        if (metadata.ContainsKey(MonitorMetadata.ProductVersion))
        {
            return false;
        }

        var build = CephBuild.Parse(metadata.GetValueOrDefault(DaemonMetadata.Version));
        return build is null || build.Number < (build.Release == Release.Squid ? SquidSince : TentacleSince);
    }
}
