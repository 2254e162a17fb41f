using System.Text.Json.Nodes;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Placement.Guards;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Tests;

/// <summary>
/// A cluster whose map and reports change separately. h0 has osd.0 to osd.2. The monitors, the manager and the MDSs are on hosts without
/// OSDs, which have their names.
/// </summary>
internal sealed class SampledCluster
{
    private readonly uint[] _reports;
    private PgMapImage _image = new();

    public SampledCluster()
    {
        var map = RackMap.Load();
        Map = map with
        {
            Client = map.Client with
            {
                Pools = map.Client.Pools.Where(static pool => pool.Key == RackMap.ByHost).ToDictionary(),
                PoolNames = map.Client.PoolNames.Where(static pool => pool.Key == RackMap.ByHost).ToDictionary(),
            },
            Daemons = map.Daemons with { FullRatio = 0.95f, BackfillFullRatio = 0.9f, NearFullRatio = 0.85f },
        };
        _reports = [.. Enumerable.Repeat(100u, Map.Client.MaxOsd)];
        ReportPgs();
    }

    public OsdMap Map { get; private set; }

    public HashSet<int> Silent { get; } = [];

    public string Quorum { get; set; } = "0, 1, 2";

    public long ElectionEpoch { get; set; }

    public Dictionary<string, int> FailedProbes { get; } = [];

    /// <summary>0 if no manager is active.</summary>
    public ulong ManagerGid { get; set; } = 1;

    public MdsInfo Mds { get; set; } = new() { Name = "m", Gid = 10, Rank = 0, State = MdsState.Active };

    /// <summary>Each sample has a new report of every OSD that is not silent, but the PGs of the last <see cref="ReportPgs"/>.</summary>
    public ClusterSample Sample()
    {
        var osds = Enumerable.Range(0, _reports.Length).ToList();
        osds.ForEach(osd => _reports[osd] += Silent.Contains(osd) ? 0u : 1);
        var system = new MdsMap { FsName = "cephfs", Daemons = new Dictionary<ulong, MdsInfo> { [Mds.Gid] = Mds } };
        var daemons = new ClusterDaemons
        {
            MonMap = new MonMap { Ranks = ["a", "b", "c"] },
            MonStatus = $$"""{"quorum": [{{Quorum}}]}""",
            ReadMgrMap = static () => new JsonObject { ["active_name"] = "x" },
            MetadataOf = static name => name[0] == 'o' ? null : new Dictionary<string, string> { ["hostname"] = name[4..] },
            FsMap = new FsMap
            {
                Filesystems = [new Filesystem(1, system, null!)],
                Standbys = new Dictionary<ulong, MdsInfo> { [2] = new() { Name = "n", Gid = 2 } },
            },
        };
        var managers = new MgrMap { ActiveName = ManagerGid == 0 ? "" : "x", ActiveGid = ManagerGid };
        return new ClusterSample(Map, ManagerGid == 0 ? null : PgMap.Restore(Map, _image), daemons, managers)
        {
            Sequences = osds.ToDictionary(static osd => osd, osd => ((ulong)Map.Daemons.Infos[osd].UpFrom << 32) + _reports[osd]),
            ElectionEpoch = ElectionEpoch,
            FailedProbes = FailedProbes.ToDictionary(),
        };
    }

    /// <summary>All PGs report from where the map places them.</summary>
    public void ReportPgs(Func<PgId, PgStat, PgStat>? edit = null)
    {
        var image = RackReports.Report(Map, static _ => 0).ToImage();
        _image = image with { Pgs = image.Pgs.ToDictionary(static pg => pg.Key, pg => Complete(pg.Key, pg.Value)) };

        PgStat Complete(PgId id, PgStat pg)
        {
            var state = pg.Up.Count < 3 ? PgState.Active | PgState.Undersized | PgState.Degraded : pg.State;
            pg = pg with { State = state, ReportedEpoch = Map.Epoch, ActingPrimary = pg.Up[0] };
            return edit?.Invoke(id, pg) ?? pg;
        }
    }

    public void ReportRecovery(int osd) => ReportPgs((_, pg) => !pg.Up.Contains(osd) ? pg : pg with
    {
        State = PgState.Active | PgState.Degraded | PgState.RecoveryWait,
        AvailableNoMissing = [.. pg.Up.Where(other => other != osd).Select(static other => new PgShard(other, PgShard.NoShard))],
    });

    /// <summary>The PGs have peered, and their data is still where an earlier map placed it.</summary>
    public void ReportBackfill(OsdMap earlier, PgState state = PgState.BackfillWait)
    {
        var (old, now) = (new PgMapper(earlier), new PgMapper(Map));
        var moving = _image.Pgs.Keys.Where(pg => !old.Map(pg).Up.SequenceEqual(now.Map(pg).Up))
            .ToDictionary(static pg => pg, pg => old.Map(pg).Up.ToArray());
        Commit(Map.Client with { PgTemp = moving });
        ReportPgs((id, pg) => moving.TryGetValue(id, out var acting)
            ? pg with { State = PgState.Active | PgState.Remapped | state, Acting = acting }
            : pg);
    }

    public void StartDrain(int osd)
    {
        var earlier = Map;
        MarkOut(osd);
        ReportBackfill(earlier);
    }

    public void SetFlag(OsdMapFlags flag) => Commit(Map.Client with { Flags = Map.Client.Flags | flag });

    public void FinishBackfill()
    {
        Commit(Map.Client with { PgTemp = new Dictionary<PgId, int[]>() });
        ReportPgs();
    }

    public void MarkOut(int osd) => Commit(Map.Client with { OsdWeights = Replace(Map.Client.OsdWeights, osd, 0u) });

    public void SetState(int osd, OsdState state) =>
        Commit(Map.Client with { OsdStates = Replace(Map.Client.OsdStates, osd, (uint)state) });

    public void Boot(int osd, bool isNewProcess = true)
    {
        SetState(osd, OsdState.Exists | OsdState.Up);
        var infos = Replace(Map.Daemons.Infos, osd, Map.Daemons.Infos[osd] with { UpFrom = Map.Epoch });
        Map = Map with { Daemons = Map.Daemons with { Infos = infos } };
        _reports[osd] = isNewProcess ? 0 : _reports[osd];
    }

    public void Commit(OsdMapClientPart client) => Map = Map with { Client = client with { Epoch = Map.Epoch + 1 } };

    private static T[] Replace<T>(IReadOnlyList<T> list, int at, T value) => [.. list.Select((old, index) => index == at ? value : old)];
}
