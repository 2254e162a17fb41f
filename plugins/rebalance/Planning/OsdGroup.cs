using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>OSDs that a CRUSH rule chooses from, such as a device class or a site. The fullest one limits the rule's pools.</summary>
internal sealed class OsdGroup
{
    /// <summary>With less data than this on every OSD, usage is mostly overhead and does not predict which OSD fills first.</summary>
    public const double MinData = 0.01;

    private const int NoDomain = -1;

    private readonly Layout _layout;

    // By OSD ID. OSDs outside this group have NoDomain.
    private readonly int[] _domainOf;
    private readonly int _domains;

    public OsdGroup(Layout layout, List<OsdLoad> osds)
    {
        _layout = layout;
        Osds = osds;
        IsNearlyEmpty = osds.TrueForAll(static osd => osd.PartBytes.Sum() < MinData * osd.Size);

        // Of the failure domains that the rules use for these OSDs, the outermost one has the fewest buckets.
        var outermost = layout.Parts.Where(part => part.Allowed.Contains(osds[0].Id))
            .SelectMany(static part => part.Limits)
            .Distinct()
            .MinBy(limit => osds.DistinctBy(osd => limit.BucketOf[osd.Id]).Count());
        _domainOf = [.. Enumerable.Repeat(NoDomain, layout.Osds.Max(static osd => osd.Id) + 1)];
        foreach (var domain in osds.GroupBy(osd => (outermost?.BucketOf[osd.Id], osd.Info.DeviceClass)))
        {
            foreach (var osd in domain)
            {
                _domainOf[osd.Id] = _domains;
            }

            _domains++;
        }
    }

    public List<OsdLoad> Osds { get; }

    public bool IsNearlyEmpty { get; }

    /// <summary>
    /// The groups of some pools, smallest first. Groups may overlap: one small pool without a device class spans all classes, and each
    /// class must still be balanced by itself.
    /// </summary>
    public static List<OsdGroup> Of(Layout layout, IEnumerable<PlacementPool> pools) =>
    [
        .. pools.SelectMany(static pool => pool.Allowed)
            .Distinct()
            .Select(allowed => allowed.Where(id => layout[id].IsKnown && layout.IsSelected(layout[id])).ToHashSet())
            .Where(static ids => ids.Count > 0)
            .Distinct(HashSet<int>.CreateSetComparer())
            .OrderBy(static ids => ids.Count)
            .Select(ids => new OsdGroup(layout, [.. ids.Select(id => layout[id])])),
    ];

    public bool Contains(int id) => id < _domainOf.Length && _domainOf[id] != NoDomain;

    /// <summary>A number for the OSD's device class and its bucket at the outermost level that a rule uses.</summary>
    public int DomainOf(OsdLoad osd) => _domainOf[osd.Id];

    public OsdLoad Fullest() => _layout.EmptiestFirst.FindLast(osd => Contains(osd.Id))!;

    /// <summary>
    /// Some of the emptiest OSDs, spread over the failure domains. The very emptiest are often all in one rack that can take no more.
    /// </summary>
    public IEnumerable<OsdLoad> Emptiest(int count)
    {
        var maxPerDomain = (count / _domains) + 1;
        var taken = new int[_domains];
        var remaining = count;
        foreach (var osd in _layout.EmptiestFirst)
        {
            if (remaining <= 0)
            {
                yield break;
            }

            if (Contains(osd.Id) && osd.CanReceive && taken[DomainOf(osd)] < maxPerDomain)
            {
                taken[DomainOf(osd)]++;
                remaining--;
                yield return osd;
            }
        }
    }

    /// <summary>The OSDs in the same failure domain, emptiest first. They can take shards that no other domain can.</summary>
    public IEnumerable<OsdLoad> Neighbors(OsdLoad of) => _layout.EmptiestFirst.Where(osd => _domainOf[osd.Id] == _domainOf[of.Id]);
}
