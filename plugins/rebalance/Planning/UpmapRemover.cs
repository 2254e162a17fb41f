namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>
/// Removes upmaps that keep shards away from underfilled OSDs, such as those of <c>rebalance hold</c>. Leveling alone would leave a new
/// disk in a large cluster empty, because filling it gains too little.
/// </summary>
/// <param name="maxBytes">The limit for the whole plan.</param>
internal sealed class UpmapRemover(Layout layout, OsdGroup group, PoolGuard guard, long maxBytes)
{
    /// <summary>An OSD is underfilled below this share of the average.</summary>
    private const double Underfilled = 0.9;

    public void Run()
    {
        // Where there are no bytes to go by, the number of shards predicts the usage.
        Fill(static osd => osd.ShardCount, shard => group.IsNearlyEmpty || shard.Bytes == 0 ? 1 : 0);
        if (!group.IsNearlyEmpty)
        {
            Fill(static osd => osd.Used, static shard => shard.Bytes);
        }
    }

    /// <summary>Fills the underfilled OSDs up to the average, from the fullest OSDs. A shard that weighs 0 stays.</summary>
    private void Fill(Func<OsdLoad, long> load, Func<Shard, long> weight)
    {
        var average = group.Osds.Sum(load) / group.Osds.Sum(static osd => osd.Size);
        var targets = group.Osds.Where(osd => Level(osd) < Underfilled * average).Select(static osd => osd.Id).ToHashSet();
        var sources = new PriorityQueue<OsdLoad, double>(group.Osds.Select(osd => (osd, -Level(osd))));
        while (sources.TryDequeue(out var source, out _) && Level(source) > average)
        {
            if (source.Shards.FindLast(shard => targets.Contains(shard.Home) && Fits(shard, layout[shard.Home])) is { } found)
            {
                layout.Move(found, layout[found.Home]);
                sources.Enqueue(source, -Level(source));
            }
        }

        double Level(OsdLoad osd) => load(osd) / osd.Size;

        bool Fits(Shard shard, OsdLoad home) =>
            weight(shard) > 0 && load(home) + weight(shard) <= average * home.Size && CanReturn(shard, home);
    }

    private bool CanReturn(Shard shard, OsdLoad home) =>
        shard.CostOfMove(home) <= maxBytes - layout.MovedBytes
        && Layout.HasRoom(home, shard)
        && layout.IsLegal(shard, home)
        && (group.IsNearlyEmpty || guard.Allows(home, shard));
}
