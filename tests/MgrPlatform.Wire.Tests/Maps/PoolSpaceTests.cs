using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class PoolSpaceTests
{
    private static readonly OsdMap Map = new(new OsdMapClientPart(), new OsdMapDaemonPart(), 0);

    [Fact]
    public void Without_per_pool_stats_usage_is_computed_from_objects_and_hit_sets()
    {
        var stat = PoolStat.Zero with { Stats = ObjectStatSum.Of((ObjectStat.Bytes, 1000), (ObjectStat.BytesHitSetArchive, 24)) };

        var space = PoolSpace.Of(Map, new PgMapDigest { OsdSum = new OsdStat { OsdCount = 3 } }, new PgPool { Size = 3 }, stat);

        Assert.Equal((1024, 1024), (space.Used, space.Stored));
    }

    [Fact]
    public void Space_is_divided_in_single_precision_as_by_ceph()
    {
        var digest = new PgMapDigest { AvailableByRule = new Dictionary<int, long> { [0] = 3_000_000_100 } };

        Assert.Equal(1_000_000_000UL, PoolSpace.Of(Map, digest, new PgPool { Size = 3 }, PoolStat.Zero).MaxAvailable);
    }
}
