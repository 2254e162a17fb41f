using System.Text.Json;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Safety;

/// <summary>What would become of placement groups if some OSDs stopped.</summary>
public sealed class OfflinePgs
{
    private const int NoOsd = int.MaxValue;

    private readonly List<PgId> _unknown = [];
    private readonly List<PgId> _noPool = [];
    private readonly List<PgId> _alreadyInactive = [];
    private readonly List<PgId> _becomeInactive = [];
    private readonly List<PgId> _becomeDegraded = [];
    private readonly List<PgId> _becomeMoreDegraded = [];
    private readonly HashSet<int> _left = []; // The remaining OSDs of the PG that is being examined.

    /// <param name="pgs">The PGs to examine, in the order of the report.</param>
    public OfflinePgs(IPgStatistics map, IReadOnlySet<int> osds, IEnumerable<PgId> pgs)
    {
        Osds = osds;
        foreach (var id in pgs)
        {
            Add(map, id, map.PoolOf(id.Pool)!.Info((int)id.Seed));
        }
    }

    public IReadOnlySet<int> Osds { get; }

    public int UnknownCount => _unknown.Count;

    public int BadCount { get; private set; }

    public bool IsSafe => BadCount == 0 && UnknownCount == 0;

    private int GoodCount => _becomeDegraded.Count + _becomeMoreDegraded.Count;

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteBoolean("ok_to_stop", IsSafe);
        json.WriteStartArray("osds");
        foreach (var osd in Osds.Order())
        {
            json.WriteNumberValue(osd);
        }

        json.WriteEndArray();
        json.WriteNumber("num_ok_pgs", GoodCount);
        json.WriteNumber("num_not_ok_pgs", BadCount);
        Write(json, "unknown_pgs", _unknown);
        Write(json, "bad_no_pool_pgs", _noPool);
        Write(json, "bad_already_inactive", _alreadyInactive);
        Write(json, "bad_become_inactive", _becomeInactive);
        Write(json, "ok_become_degraded", _becomeDegraded);
        Write(json, "ok_become_more_degraded", _becomeMoreDegraded);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, string name, List<PgId> groups)
    {
        if (groups.Count == 0)
        {
            return;
        }

        json.WriteStartArray(name);
        foreach (var id in groups)
        {
            json.WriteStringValue(id.ToString());
        }

        json.WriteEndArray();
    }

    private void Add(IPgStatistics map, PgId id, PgInfo stat)
    {
        if (stat.State == PgState.Unknown)
        {
            _unknown.Add(id);
            return;
        }

        // For a degraded PG, only the OSDs that have no missing objects count.
        var isDegraded = (stat.State & PgState.Degraded) != 0;
        var holders = isDegraded ? stat.AvailableNoMissing.Select(static shard => shard.Osd) : stat.Acting;
        _left.Clear();
        var isHit = false;
        foreach (var osd in holders)
        {
            if (Osds.Contains(osd))
            {
                isHit = true;
            }
            else if (osd != NoOsd && map.OsdMap.IsUp(osd)) // The report can be older than the OSD's failure.
            {
                _left.Add(osd);
            }
        }

        if (!isHit)
        {
            return;
        }

        var isBad = false;
        if (!map.OsdMap.Client.Pools.TryGetValue(id.Pool, out var pool))
        {
            _noPool.Add(id);
            isBad = true;
        }

        if ((stat.State & PgState.Active) == 0)
        {
            _alreadyInactive.Add(id);
            isBad = true;
        }

        if (pool is not null && _left.Count < pool.MinSize)
        {
            _becomeInactive.Add(id);
            isBad = true;
        }

        if (isBad)
        {
            BadCount++;
        }
        else
        {
            (isDegraded ? _becomeMoreDegraded : _becomeDegraded).Add(id);
        }
    }
}
