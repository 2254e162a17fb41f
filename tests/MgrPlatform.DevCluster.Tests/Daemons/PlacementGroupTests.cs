using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Tests.Daemons;

/// <summary>What the primary of a recorded group tells while OSDs come and go.</summary>
public sealed class PlacementGroupTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch.AddYears(56);
    private static readonly PgPool Pool = new() { Size = 3, MinSize = 2, PgCount = 8 };

    private readonly PlacementGroup _pg = new(
        ObjectStatSum.Of((ObjectStat.Objects, 100), (ObjectStat.Bytes, 1000)), new ClientRate(0, 0, 10, 40), 7, Start);

    [Fact]
    public void A_PG_with_all_replicas_is_active_and_clean_and_takes_writes()
    {
        _ = Report(0, 0, 1, 2);

        var stat = Report(5, 0, 1, 2);

        Assert.Equal("active+clean", stat.State.ToName());
        Assert.Equal(50, stat.Stats[ObjectStat.Writes]);
        Assert.Equal(200, stat.Stats[ObjectStat.WriteKb]);
        Assert.Equal(300, stat.Stats[ObjectStat.ObjectCopies]);
        Assert.Equal(0, stat.Stats[ObjectStat.ObjectsDegraded]);
    }

    [Fact]
    public void A_PG_is_undersized_and_degraded_until_its_missing_replica_returns()
    {
        _ = Report(0, 0, 1, 2);
        _ = Report(20, 0, 1, 2);

        var without = Report(25, 0, 1);
        Assert.Equal("active+undersized+degraded", without.State.ToName());
        Assert.Equal(100, without.Stats[ObjectStat.ObjectsDegraded]);

        var back = Report(55, 0, 1, 2);
        Assert.Equal("active+recovering+degraded", back.State.ToName());
        Assert.InRange(back.Stats[ObjectStat.ObjectsDegraded], 1, 60);

        var healed = Report(80, 0, 1, 2);
        for (var second = 85; second <= 120 && !healed.State.HasFlag(PgState.Clean); second += 5)
        {
            healed = Report(second, 0, 1, 2);
        }

        Assert.Equal("active+clean", healed.State.ToName());
        Assert.InRange(healed.Stats[ObjectStat.ObjectsRecovered], 1, 100);
    }

    [Fact]
    public void A_PG_with_too_few_replicas_is_only_peered_and_takes_no_writes()
    {
        _ = Report(0, 0, 1, 2);

        var stat = Report(5, 2);
        Assert.Equal("undersized+degraded+peered", stat.State.ToName());

        Assert.Equal(stat.Stats[ObjectStat.Writes], Report(10, 2).Stats[ObjectStat.Writes]);
    }

    [Fact]
    public void An_OSD_that_is_new_to_a_PG_gets_a_full_copy()
    {
        _ = Report(0, 0, 1, 2);
        _ = Report(20, 0, 1, 2);

        var stat = Report(21, 0, 1, 5);

        Assert.InRange(stat.Stats[ObjectStat.ObjectsDegraded], 90, 100);
    }

    [Fact]
    public void A_PG_is_clean_after_its_OSDs_start_one_at_a_time()
    {
        _ = Report(0, 0);
        _ = Report(1, 0, 1);

        Assert.Equal("active+clean", Report(2, 0, 1, 2).State.ToName());
    }

    [Fact]
    public void A_PG_on_empty_OSDs_stays_down_until_an_OSD_with_its_data_returns()
    {
        _ = Report(0, 0, 1, 2);

        Assert.Equal(PgState.Down, Report(1, 3, 4, 5).State);
        Assert.Equal([0, 1, 2], Report(100, 3, 4, 5).BlockedBy);
        Assert.Equal("active+recovering+degraded", Report(101, 3, 4, 2).State.ToName());
    }

    /// <summary>Only the acting OSDs are up.</summary>
    private PgStat Report(double seconds, params int[] acting)
    {
        var states = Enumerable.Range(0, 6).Select(osd => (uint)(acting.Contains(osd) ? OsdState.Exists | OsdState.Up : OsdState.Exists));
        var map = new OsdMap(new OsdMapClientPart { Epoch = 9, OsdStates = [.. states] }, new OsdMapDaemonPart(), 0);
        return _pg.Report(new PgPlacement(acting, acting[0], acting, acting[0]), Pool, map, Start.AddSeconds(seconds));
    }
}
