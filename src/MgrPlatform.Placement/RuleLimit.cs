namespace MgrPlatform.Placement;

/// <summary>How the shards at some positions of a PG may be spread over the buckets of one type.</summary>
/// <param name="MaxShards">In one bucket.</param>
/// <param name="BucketOf">By OSD; 0 for none.</param>
internal sealed record RuleLimit(string Type, int First, int Count, int MaxShards, int MaxBuckets, int[] BucketOf)
{
    /// <summary>Whether the OSD at a position fits with the PG's other OSDs. Each SDK evaluates limits in the same way.</summary>
    public bool Allows(int[] before, int[] osds, int position)
    {
        var bucket = BucketOf[osds[position]];
        if (position < First || position >= First + Count || bucket == 0)
        {
            return true;
        }

        // Earlier upmaps may have spread the PG over too many buckets. It may still move if that gets no worse.
        return Buckets(osds).Count(other => other == bucket) <= MaxShards
            && Buckets(osds).Distinct().Count() <= Math.Max(MaxBuckets, Buckets(before).Distinct().Count());
    }

    private IEnumerable<int> Buckets(int[] osds) =>
        osds.Skip(First).Take(Count).Where(static osd => osd != Shards.NoOsd).Select(osd => BucketOf[osd]);
}
