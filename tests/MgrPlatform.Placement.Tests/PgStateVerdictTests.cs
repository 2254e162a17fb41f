using MgrPlatform.Contract;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Copies;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Tests;

/// <summary>One PG has the state under test. In the scripts, $A is its primary, $B a replica, and $X an OSD without it.</summary>
public sealed class PgStateVerdictTests
{
    [Fact]
    public void Every_state_is_modelled_or_known_not_to_be()
    {
        var unmodelled = Enum.GetValues<PgState>().Where(static state => state.Unmodelled() != 0);

        Assert.Equal([PgState.Premerge, PgState.Repair, PgState.SnapTrimError, PgState.Laggy, PgState.Wait], unmodelled);
    }

    [Theory]
    [InlineData(PgState.Inconsistent, "osd down $B", "damaged_copy")]
    [InlineData(PgState.FailedRepair, "osd down $B", "damaged_copy")]
    [InlineData(PgState.Inconsistent, "osd pool set by_host size 2; osd pool set by_host min_size 2", "damaged_copy")]
    [InlineData(PgState.Inconsistent, "osd primary-affinity $A 0", "damaged_copy")]
    [InlineData(PgState.Inconsistent, "osd out $B", "not_simulated")]
    [InlineData(PgState.Inconsistent, "osd down $X", null)]
    [InlineData(PgState.Laggy, "osd down $B", "unknown_sizes")]
    [InlineData(PgState.Laggy, "osd down $X", null)]
    [InlineData(PgState.SnapTrimError, "osd down $B", "not_simulated")]
    [InlineData((PgState)(1UL << 40), "osd down $B", "not_simulated")]
    [InlineData(PgState.Scrubbing | PgState.DeepScrub | PgState.Repair, "osd down $B", null)]
    public void A_state_counts_only_if_the_change_affects_its_pg(PgState state, string script, string? code) =>
        Assert.Equal(code, Assess(RunbookTests.LoadMap(), state, script).Reasons.Find(static one => one.IsUnsafe || one.IsGap)?.Code);

    [Fact]
    public void No_shard_of_a_damaged_pg_may_move_if_the_others_cannot_rebuild_it()
    {
        var map = RunbookTests.LoadMap();
        var profile = new OrderedDictionary<string, string> { ["k"] = "2", ["m"] = "1" };
        var pool = map.Client.Pools[RackMap.ByHost] with { Type = PoolType.Erasure, ErasureCodeProfile = "small" };
        var rules = map.Client.Crush!.Rules.Select(static rule => rule is null ? null : rule with { Type = (byte)PoolType.Erasure });
        var client = map.Client with
        {
            Crush = map.Client.Crush with { Rules = [.. rules] },
            Pools = new Dictionary<long, PgPool> { [RackMap.ByHost] = pool },
            ErasureCodeProfiles = new Dictionary<string, OrderedDictionary<string, string>> { ["small"] = profile },
        };

        var reasons = Assess(map with { Client = client }, PgState.Inconsistent, "osd out $B").Reasons;

        Assert.Contains(reasons, static reason => reason.Code == "damaged_copy");
    }

    [Fact]
    public void Marking_a_full_osd_in_stops_writes_although_its_usage_looks_low()
    {
        var map = RunbookTests.LoadMap();
        var client = map.Client with
        {
            OsdWeights = [0, .. map.Client.OsdWeights.Skip(1)],
            OsdStates = [map.Client.OsdStates[0] | (uint)OsdState.Full, .. map.Client.OsdStates.Skip(1)],
        };

        Assert.True(Assess(map with { Client = client }, PgState.Clean, "osd in 0").Reasons is [{ Code: "full", IsUnsafe: true }, ..]);
    }

    private static Assessment Assess(OsdMap map, PgState state, string script)
    {
        var mapper = new PgMapper(map);
        var osds = mapper.Map(new(RackMap.ByHost, 0)).Up;
        var report = new PgStat
        {
            State = PgState.Active | PgState.Clean | state,
            Up = osds,
            Acting = osds,
            Stats = ObjectStatSum.Of((ObjectStat.Bytes, RackReports.Shard)),
        };
        var usage = new ClusterUsage(mapper, RackReports.Report(map, static _ => 0, firstPg: report));
        var baseline = new Baseline(map, usage, OsdSettings.Defaults, static _ => null, IsStale: false);
        var request = new AssessmentRequest($"A={osds[0]} B={osds[1]} X={Enumerable.Range(0, 4).Except(osds).First()}; {script}");
        return Assessment.Of(baseline, request, TestContext.Current.CancellationToken);
    }
}
