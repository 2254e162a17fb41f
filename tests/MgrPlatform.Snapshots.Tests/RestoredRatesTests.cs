using MgrPlatform.Manager.Pg;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Tests;

public sealed class RestoredRatesTests
{
    [Fact]
    public void Rates_cover_the_whole_time_between_two_images()
    {
        const long Minute = 60_000_000_000;
        var saved = SnapshotReader.Read(SampleSnapshot.Path);
        var pgs = saved.PgMap.Pgs.ToDictionary();
        var (id, stat) = pgs.First(static pg => pg.Value.Stats[ObjectStat.Bytes] > 0);
        var counts = new long[ObjectStatSum.Count];
        stat.Stats.AddTo(counts);
        counts[(int)ObjectStat.Bytes] += 600;
        pgs[id] = stat with { Stats = ObjectStatSum.From(counts) };
        pgs[new PgId(999, 0)] = stat; // Of a pool that the OSD map does not have yet.
        var later = saved.PgMap with { Pgs = pgs, Stamp = UTime.FromNanoseconds(saved.PgMap.Stamp.ToNanoseconds() + Minute) };

        var map = PgMap.Restore(saved.OsdMap, later, saved.PgMap);

        var pool = map.PoolOf(id.Pool)!;
        Assert.Equal((600L, Minute), (map.Delta.Stats[ObjectStat.Bytes], map.DeltaDuration.ToNanoseconds()));
        Assert.Equal((600L, Minute), (pool.Delta?.Delta.Stats[ObjectStat.Bytes] ?? 0, pool.DeltaDuration.ToNanoseconds()));
    }
}
