using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// OSD processes that boot, report failed peers and send beacons. They know when each PG was last clean, and therefore which maps the
/// monitors must keep. They read the newest committed map directly, as if a peer had shared it.
/// </summary>
internal sealed class SeededOsds
{
    private readonly SeededCluster _cluster;
    private readonly CommitChecker _commits;
    private readonly SeededSession?[] _processes = new SeededSession?[PreparedCluster.Osds];
    private readonly Dictionary<PgId, uint> _lastClean = [];
    private List<(PgId Pg, PgPlacement Placement)> _pgs = [];
    private PgMapper? _mapper;

    public SeededOsds(SeededCluster cluster, CommitChecker commits)
    {
        _cluster = cluster;
        _commits = commits;
        commits.AfterCommit = CheckTrim;
        foreach (var osd in Ids)
        {
            Start(osd);
            cluster.Repeat(500, 1500, () => Tick(osd));
        }
    }

    public static IReadOnlyList<int> Ids { get; } = [.. Enumerable.Range(0, PreparedCluster.Osds)];

    public bool AreAllUp => Ids.All(osd => IsServing(osd) || !OsdMessages.CanBoot(Map, osd));

    private OsdMap Map => _commits.Map;

    public void Start(int osd) => _processes[osd] ??= new SeededSession(_cluster, EntityType.Osd, $"{osd}");

    public void Stop(int osd)
    {
        if (_processes[osd] is { } process && _cluster.Chance(0.5))
        {
            process.Send(OsdMessages.Stop(Map, osd, process.Addresses));
        }

        _processes[osd]?.Break();
        _processes[osd] = null;
    }

    private bool IsServing(int osd) =>
        Map.IsUp(osd) && _processes[osd] is { } process && Map.Client.ClientAddresses[osd].Equals(process.Addresses);

    private void Tick(int osd)
    {
        if (_processes[osd] is not { } process || !OsdMessages.CanBoot(Map, osd))
        {
            return;
        }

        if (!IsServing(osd))
        {
            process.Send(OsdMessages.Boot(Map, osd, process.Addresses));
            return;
        }

        foreach (var peer in Ids.Where(peer => Map.IsUp(peer) && !IsServing(peer) && _cluster.Chance(0.5)))
        {
            process.Send(OsdMessages.Failure(Map, peer, isImmediate: _cluster.Chance(0.3)));
        }

        if (_cluster.Chance(0.1))
        {
            process.Send(new MOSDAlive(Map.Epoch, Map.Epoch));
        }

        var led = _pgs.FindAll(pg => pg.Placement.ActingPrimary == osd);
        led.ForEach(pg => Peer(process, pg.Pg, pg.Placement));
        var oldest = led.Select(pg => _lastClean[pg.Pg]).DefaultIfEmpty(Map.Epoch).Min();
        process.Send(new MOSDBeacon(Map.Epoch, led.ConvertAll(static pg => pg.Pg), oldest, UTime.Zero, 1));
    }

    private void Peer(SeededSession primary, PgId pg, PgPlacement placement)
    {
        var pool = Map.Client.Pools[pg.Pool];
        if (pool.Flags.HasFlag(PoolFlags.Creating))
        {
            primary.Send(new MOSDPGCreated(Map.Epoch, pg));
        }

        if (Map.Client.PgTemp.ContainsKey(pg))
        {
            primary.Send(OsdMessages.PgTemp(Map, pg, []));
        }
        else if (placement.Acting.Count(IsServing) == pool.Size)
        {
            _lastClean[pg] = Map.Epoch;
        }
    }

    private void CheckTrim()
    {
        if (_mapper?.OsdMap.Epoch != Map.Epoch)
        {
            var mapper = _mapper = new PgMapper(Map, _mapper);
            _pgs =
            [
                .. from pool in Map.Client.Pools
                   from seed in Enumerable.Range(0, (int)pool.Value.PgCount)
                   let pg = new PgId(pool.Key, (uint)seed)
                   select (pg, mapper.Map(pg)),
            ];
        }

        foreach (var (pg, _) in _pgs)
        {
            _lastClean.TryAdd(pg, Map.Epoch);
            if (_lastClean[pg] < _commits.OldestOsdMap)
            {
                throw new ViolationException(
                    $"PG {pg} was last clean in epoch {_lastClean[pg]}, but the maps before {_commits.OldestOsdMap} were trimmed");
            }
        }
    }
}
