namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>How low the fullest OSD of a group could get if shards could be divided freely within the CRUSH rules.</summary>
/// <param name="Unfillable">The OSDs that the rules keep below that level.</param>
internal sealed record IdealLevel(double Utilization, IReadOnlyList<OsdLoad> Unfillable)
{
    /// <summary>Bytes flow from each rule through its failure domains to the OSDs. The level rises until all bytes fit.</summary>
    public static IdealLevel Of(Layout layout, OsdGroup group)
    {
        var (source, sink) = (new FlowNode(), new FlowNode());
        var tanks = group.Osds.Where(static osd => osd.CanReceive).Select(static osd => new Tank(osd)).ToList();
        long left = 0;
        foreach (var sameRule in Enumerable.Range(0, layout.Parts.Count).GroupBy(part => layout.Parts[part].Allowed))
        {
            left += AddRule(layout, [.. sameRule], source, tanks.FindAll(tank => sameRule.Key.Contains(tank.Osd.Id)));
        }

        var rising = tanks;
        while (left > 0 && rising.Count > 0)
        {
            var level = LevelThatHolds(left, rising);
            tanks.ForEach(tank => tank.RaiseTo(level, sink));
            left -= source.Saturate(sink, out var reachable);
            rising = left > 0 ? tanks.FindAll(tank => reachable.Contains(tank.Node)) : rising;
        }

        var highest = tanks.Select(static tank => tank.Level).DefaultIfEmpty(1).Max();
        return new IdealLevel(Math.Min(highest, group.Fullest().Utilization), [.. tanks.Except(rising).Select(static tank => tank.Osd)]);
    }

    // One more byte for each OSD makes up for rounding.
    private static double LevelThatHolds(long bytes, List<Tank> tanks) =>
        (bytes + tanks.Sum(static tank => tank.Allowance + 1.0)) / tanks.Sum(static tank => tank.Osd.Size);

    /// <returns>The bytes of the parts, which are taken out of the tanks.</returns>
    private static long AddRule(Layout layout, int[] parts, FlowNode source, List<Tank> tanks)
    {
        var bytesPerPosition = parts.Sum(part => layout.Parts[part].BytesPerPosition);
        var limits = layout.Parts[parts[0]].Limits.ToList();
        long total = 0;
        foreach (var tank in tanks)
        {
            var bytes = parts.Sum(part => tank.Osd.PartBytes[part]);
            tank.Allowance -= bytes;
            total += bytes;
        }

        source.Connect(Subtree(tanks, 0), total);
        return total;

        FlowNode Subtree(List<Tank> below, int depth)
        {
            var node = new FlowNode();
            if (depth == limits.Count)
            {
                below.ForEach(tank => node.Connect(tank.Node, bytesPerPosition));
                return node;
            }

            foreach (var bucket in below.GroupBy(tank => limits[depth].BucketOf[tank.Osd.Id]))
            {
                node.Connect(Subtree([.. bucket], depth + 1), bytesPerPosition * limits[depth].MaxShards);
            }

            return node;
        }
    }

    /// <summary>An OSD in the flow network.</summary>
    private sealed class Tank(OsdLoad osd)
    {
        public OsdLoad Osd { get; } = osd;

        public FlowNode Node { get; } = new();

        /// <summary>The bytes that it may hold so far. At first these are the bytes that cannot move, such as overhead.</summary>
        public long Allowance { get; set; } = osd.Used;

        public double Level => Allowance / Osd.Size;

        public void RaiseTo(double level, FlowNode sink)
        {
            var added = Math.Max(0, (long)Math.Ceiling(level * Osd.Size) - Allowance);
            Node.Connect(sink, added);
            Allowance += added;
        }
    }
}
