namespace MgrPlatform.Manager.Placement;

/// <summary>How the shards at some positions of a PG may be spread over the buckets of one type.</summary>
/// <param name="MaxShards">In one bucket.</param>
/// <param name="BucketOf">By OSD; 0 for none.</param>
internal sealed record RuleLimit(string Type, int First, int Count, int MaxShards, int MaxBuckets, int[] BucketOf)
{
    /// <summary>Whether the OSD at a position fits with the PG's other OSDs. Each SDK evaluates limits in the same way.</summary>
    public bool Allows(int[] osds, int position)
    {
        var bucket = BucketOf[osds[position]];
        if (position < First || position >= First + Count || bucket == 0)
        {
            return true;
        }

        var others = osds.Skip(First).Take(Count)
            .Where(osd => osd != osds[position] && osd != Shards.NoOsd)
            .Select(osd => BucketOf[osd])
            .ToList();
        var sharing = others.Count(other => other == bucket);
        return sharing > 0 ? sharing < MaxShards : others.Distinct().Count() < MaxBuckets;
    }
}
