using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Status;

/// <summary>Serves <c>status</c>, <c>df</c>, and the statfs and pool statistics requests of librados. It stores no state.</summary>
public sealed class StatusService(MonitorContext monitor) : MonitorService(monitor)
{
    private const ulong Kb = 1024;

    public override IReadOnlyList<MonitorCommand> Commands => new CommandHandlers()
        .Read("status", Status)
        .Read("df", Space)
        .Commands;

    public override IReadOnlyList<MessageType> Messages => [MessageType.Statfs, MessageType.GetPoolStats];

    public override bool TryReply(MonitorOperation operation)
    {
        if (!operation.Session.May("pg", CapPermissions.Read))
        {
            Monitor.NoReply(operation);
            return true;
        }

        switch (operation.Message)
        {
            case MStatfs statfs:
                Monitor.Reply(operation, Statfs(statfs));
                break;
            case MGetPoolStats pools:
                Monitor.Reply(operation, PoolStats(pools));
                break;
            default:
                Monitor.NoReply(operation);
                break;
        }

        return true;
    }

    private PgMapDigest Digest => Monitor.Service<MgrStatService>().Digest ?? new PgMapDigest();

    private ClusterStatus Now(MonitorSession caller)
    {
        var health = Monitor.Service<HealthService>();
        var statistics = Monitor.Service<MgrStatService>();
        var map = Monitor.MonMap;
        return new ClusterStatus
        {
            Fsid = Monitor.Fsid,
            Now = Monitor.Now,
            HealthName = HealthText.Name(health.Status()),
            HealthSummaries = [.. health.Checks()
                .Where(check => !health.Mutes.ContainsKey(check.Key))
                .Select(static check => check.Value.Summary)],
            HealthMutes = [.. HealthText.Muted(health, Monitor.Now)],
            WriteHealth = json => HealthText.Write(json, health, withDetail: false),
            ElectionEpoch = Monitor.ElectionEpoch,
            Quorum = Monitor.Quorum,
            QuorumNames = [.. Monitor.Quorum.Select(rank => map.Ranks[rank])],
            QuorumAge = Monitor.Elapsed - Monitor.QuorumSince,
            Monitors = map.Ranks,
            MonMapEpoch = map.Epoch,
            MinMonRelease = ReleaseNames.ToName(map.MinMonRelease),
            MgrMap = Monitor.Service<MgrService>().Map,
            OsdMap = Monitor.Service<OsdMapService>().Map,
            FsMap = FsSubscriptions.VisibleTo(caller, Monitor.Service<FsMapService>().Map),
            Digest = Digest,
            Services = statistics.Services,
            Progress = statistics.Progress,
        };
    }

    private CommandResult Status(CommandCall call)
    {
        var status = Now(call.Session);
        return call.IsPlain ? CommandResult.Success(StatusText.Of(status)) : call.Json(json => StatusJson.Write(json, status));
    }

    private CommandResult Space(CommandCall call)
    {
        var map = Monitor.Service<OsdMapService>().Map;
        var detail = call.Arguments.Find("detail") == "detail";
        return call.IsPlain
            ? CommandResult.Success(new SpaceTables(map, Digest, Monitor.Version.PointRelease, detail).ToText())
            : call.Json(json => SpaceReport.Write(json, map, Digest, Monitor.Version.PointRelease, detail));
    }

    // For a single pool, only the used bytes and the object count are the pool's. Total and free space are the cluster's.
    private MStatfsReply Statfs(MStatfs request)
    {
        var digest = Digest;
        var version = Monitor.Service<MgrStatService>().LastCommitted;
        var map = Monitor.Service<OsdMapService>().Map;

        // A CephFS mount with one data pool shows that pool's stored and available bytes, not the cluster's raw space.
        if (request.DataPool is { } id && digest.Pools.TryGetValue((int)id, out var stat) && map.Client.Pools.TryGetValue(id, out var pool))
        {
            var usedKb = (ulong)stat.Stats[ObjectStat.Bytes] / Kb;
            var rawAvailable = Math.Max(0, digest.AvailableByRule.GetValueOrDefault(pool.CrushRule));
            var rate = PoolSpace.RawUsedRate(map, pool);
            var availableKb = rate > 0 ? (ulong)(rawAvailable / rate) / Kb : 0;
            var objects = (ulong)stat.Stats[ObjectStat.Objects];
            return new MStatfsReply(Monitor.Fsid, version, usedKb + availableKb, usedKb, availableKb, objects);
        }

        var raw = digest.OsdSum.Statfs;
        var allObjects = (ulong)digest.PoolSum.Stats[ObjectStat.Objects];
        return new MStatfsReply(Monitor.Fsid, version, raw.Total / Kb, raw.UsedRaw / Kb, raw.Available / Kb, allObjects);
    }

    private MGetPoolStatsReply PoolStats(MGetPoolStats request)
    {
        var digest = Digest;
        var found = new SortedDictionary<string, PoolStat>(StringComparer.Ordinal);
        foreach (var (id, name) in Monitor.Service<OsdMapService>().Map.Client.PoolNames)
        {
            if (request.Pools.Contains(name))
            {
                found[name] = digest.Pools.GetValueOrDefault((int)id) ?? PoolStat.Zero;
            }
        }

        return new MGetPoolStatsReply(
            Monitor.Service<MgrStatService>().LastCommitted,
            Monitor.Fsid,
            found,
            digest.OsdSum.OsdCount > 0 && digest.OsdSum.OsdCount == digest.OsdSum.PerPoolOsdCount);
    }
}
