namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>
/// Keeps a plan from leaving any pool less room to grow. Equal usage alone does not ensure that: an OSD that is filled with shards of
/// one pool becomes that pool's bottleneck, and a pool without a device class could take the SSDs' space.
/// </summary>
internal sealed class PoolGuard
{
    /// <summary>A pool with a smaller share of its OSDs' data is not protected. Its few PGs would keep empty OSDs from filling.</summary>
    private const double MinShare = 0.01;

    private readonly double _fullRatio;
    private readonly List<(int Part, double Growth)> _protected = [];
    private readonly Dictionary<OsdLoad, double> _maxUtilization = [];

    public PoolGuard(Layout layout)
    {
        _fullRatio = layout.Options.FullRatio;
        for (var part = 0; part < layout.Parts.Count; part++)
        {
            Protect(layout, part);
        }
    }

    public bool Allows(OsdLoad osd, Shard arriving, Shard? leaving = null)
    {
        var added = arriving.Bytes - (leaving?.Bytes ?? 0);
        var free = Free(osd) - added;
        foreach (var (part, growth) in _protected)
        {
            var bytes = osd.PartBytes[part] + BytesOf(arriving, part) - BytesOf(leaving, part);
            if (bytes > 0 && free < growth * bytes)
            {
                return false;
            }
        }

        return osd.UtilizationWith(added) <= MaxUtilization(osd);
    }

    private double MaxUtilization(OsdLoad osd) => _maxUtilization.GetValueOrDefault(osd, double.MaxValue);

    private static long BytesOf(Shard? shard, int part) => shard?.Part == part ? shard.Bytes : 0;

    private double Free(OsdLoad osd) => (_fullRatio * osd.Size) - osd.Used;

    private void Protect(Layout layout, int part)
    {
        var osds = layout.EmptiestFirst.FindAll(osd => osd.PartBytes[part] > 0 || layout.Parts[part].Allowed.Contains(osd.Id));
        if (osds.Sum(osd => osd.PartBytes[part]) > MinShare * osds.Sum(static osd => osd.Used))
        {
            _protected.Add((part, osds.Where(osd => osd.PartBytes[part] > 0).Min(osd => Free(osd) / osd.PartBytes[part])));
            var fullest = osds[^1].Utilization;
            osds.ForEach(osd => _maxUtilization[osd] = Math.Min(MaxUtilization(osd), fullest));
        }
    }
}
