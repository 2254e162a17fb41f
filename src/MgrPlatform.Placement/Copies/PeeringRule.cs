using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Copies;

/// <summary>What the PGs of a pool need to become active.</summary>
internal sealed record PeeringRule
{
    private readonly CrushIndex _tree;
    private readonly bool _isStretchCluster;
    private readonly Dictionary<int, int> _siteOfOsd = [];

    public PeeringRule(OsdMap map, PgPool pool)
    {
        _tree = CrushIndex.Of(map.Client.Crush);
        _isStretchCluster = map.Daemons.Stretch is { Enabled: true, Degraded: 0 };
        Size = pool.Size;
        MinSize = pool.MinSize;
        DataShards = PgEstimates.DataShardsOf(map, pool);
        IsErasure = pool.Type == PoolType.Erasure;
        Sites = pool.PeeringCrush ?? PeeringCrush.None;
        if (IsStretched)
        {
            FindSites(pool);
        }
    }

    public int Size { get; }

    public int MinSize { get; private init; }

    /// <summary>How many shards are needed to read an object.</summary>
    public int DataShards { get; }

    public bool IsErasure { get; }

    public bool IsStretched => Sites.BucketCount > 0;

    /// <summary>The CRUSH type of a site, such as <c>datacenter</c>.</summary>
    public string SiteType => _tree.Map.TypeNames.GetValueOrDefault((int)Sites.BucketBarrier, "site");

    private PeeringCrush Sites { get; init; }

    /// <summary>
    /// The rule after a failure of this type. If a site fails together with its monitors, Ceph enters degraded stretch mode. It does not
    /// if only the OSDs stop.
    /// </summary>
    public PeeringRule AfterLossOf(string type) =>
        _isStretchCluster && IsStretched && type == SiteType ? this with { Sites = PeeringCrush.None, MinSize = MinSize / 2 } : this;

    /// <summary>What keeps a PG with this acting set from becoming active.</summary>
    public PgObstacle ObstacleOf(PgShard[] acting)
    {
        if (ObjectLocations.CountShards(acting, static _ => true) < MinSize)
        {
            return PgObstacle.BelowMinSize;
        }

        return SpansSites(acting.Select(static shard => shard.Osd)) ? PgObstacle.None : PgObstacle.MissingSite;
    }

    /// <summary>Whether an acting set has OSDs in enough sites, including the mandatory one.</summary>
    public bool SpansSites(IEnumerable<int> osds)
    {
        if (!IsStretched)
        {
            return true;
        }

        var sites = osds.Where(static osd => osd != Shards.NoOsd).Select(SiteOf).ToHashSet();
        var hasMandatory = Sites.MandatoryMember == PeeringCrush.None.MandatoryMember || sites.Contains(Sites.MandatoryMember);
        return sites.Count >= Sites.BucketCount && hasMandatory;
    }

    /// <summary>The OSDs that Ceph may add to those of the up set. No site gets more than its share of the pool's size that way.</summary>
    public IEnumerable<PgShard> LimitBySite(PgShard[] preferred, IEnumerable<PgShard> others)
    {
        if (!IsStretched || Sites.BucketTarget == 0)
        {
            return others;
        }

        var share = (int)Math.Ceiling((double)Size / Sites.BucketTarget);
        return others.GroupBy(shard => SiteOf(shard.Osd))
            .SelectMany(site => site.Take(share - preferred.Count(shard => SiteOf(shard.Osd) == site.Key)));
    }

    // As in Ceph, all OSDs outside the rule's roots and device class count as one more site.
    private int SiteOf(int osd) => _siteOfOsd.GetValueOrDefault(osd);

    private void FindSites(PgPool pool)
    {
        var sites = (_tree.Map.Rules.ElementAtOrDefault(pool.CrushRule)?.Steps ?? [])
            .Where(static step => step.Operation == CrushOperation.Take)
            .SelectMany(step => _tree.Below(step.First).Append(step.First))
            .Where(item => _tree.BucketOf(item)?.Type == Sites.BucketBarrier);
        foreach (var site in sites)
        {
            foreach (var osd in _tree.DevicesBelow(site))
            {
                _siteOfOsd.TryAdd(osd, site);
            }
        }
    }
}
