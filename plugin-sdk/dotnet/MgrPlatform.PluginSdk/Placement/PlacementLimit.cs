using System.Collections.Immutable;
using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>One level of a CRUSH rule: how the shards at some positions may be spread over the buckets of a type.</summary>
public sealed class PlacementLimit
{
    private readonly ImmutableArray<int> _bucketOf;

    internal PlacementLimit(JsonElement json)
    {
        _bucketOf = json.GetProperty("bucket_of").GetIds();
        Type = json.GetProperty("type").GetString()!;
        First = json.GetProperty("first").GetInt32();
        Count = json.GetProperty("count").GetInt32();
        MaxShards = json.GetProperty("max_shards").GetInt32();
        MaxBuckets = json.GetProperty("max_buckets").GetInt32();
        BucketOf = _bucketOf;
    }

    /// <summary>The bucket type, such as <c>host</c>.</summary>
    public string Type { get; }

    /// <summary>The first shard position that it covers.</summary>
    public int First { get; }

    /// <summary>How many positions it covers.</summary>
    public int Count { get; }

    /// <summary>How many of those shards one bucket may hold.</summary>
    public int MaxShards { get; }

    /// <summary>How many buckets those shards may use.</summary>
    public int MaxBuckets { get; }

    /// <summary>By OSD ID, the negative ID of its bucket; 0 for none.</summary>
    public IReadOnlyList<int> BucketOf { get; }

    internal bool Allows(ReadOnlySpan<int> mapped, int position, int osd)
    {
        if (position < First || position >= First + Count || _bucketOf[osd] == 0)
        {
            return true;
        }

        Span<int> buckets = stackalloc int[Count];
        var (distinct, sharing) = (0, 0);
        for (var other = First; other < Math.Min(First + Count, mapped.Length); other++)
        {
            if (other == position || mapped[other] == PlacementModel.NoOsd)
            {
                continue;
            }

            var bucket = _bucketOf[mapped[other]];
            sharing += bucket == _bucketOf[osd] ? 1 : 0;
            if (!buckets[..distinct].Contains(bucket))
            {
                buckets[distinct++] = bucket;
            }
        }

        return sharing > 0 ? sharing < MaxShards : distinct < MaxBuckets || !buckets[..distinct].Contains(_bucketOf[mapped[position]]);
    }
}
