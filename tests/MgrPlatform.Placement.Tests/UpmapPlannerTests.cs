using MgrPlatform.Contract;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Tests;

public sealed class UpmapPlannerTests
{
    [Theory]
    [InlineData(RackMap.ByHost, 1)]
    [InlineData(RackMap.ByRack, 3)] // The rule gives each rack two of six shards, whatever it weighs.
    [InlineData(RackMap.OnHdd, 1)]
    public void A_plan_balances_a_pool_within_its_CRUSH_rule(long pool, int deviation)
    {
        var map = RackMap.Load();
        var before = new UpmapPlanner(map, [pool]).Deviation;

        var plan = new UpmapPlanner(map, [pool]).Plan(1, 10_000, CancellationToken.None);

        var after = DraftedMap.Of(map, new OsdMapDraft { UpmapItems = plan.Items });
        Assert.True(before > 5, $"there was nothing to do: {before}");
        Assert.InRange(new UpmapPlanner(after, [pool]).Deviation, 0, deviation + 0.01);
        Assert.Equal(plan.Moves, Differences(map, after, pool));
        Assert.All(Pgs(after, pool), osds => CheckRule(after, pool, osds));
    }

    [Fact]
    public void A_plan_respects_the_allowed_deviation_and_the_move_limit()
    {
        var map = RackMap.Load();
        var deviation = (int)Math.Ceiling(new UpmapPlanner(map, [RackMap.ByHost]).Deviation);

        Assert.Equal(0, new UpmapPlanner(map, [RackMap.ByHost]).Plan(deviation, 100, CancellationToken.None).Moves);
        Assert.Equal(3, new UpmapPlanner(map, [RackMap.ByHost]).Plan(1, 3, CancellationToken.None).Moves);
        Assert.Equal(0, new UpmapPlanner(map, [RackMap.ByHost]).Plan(1, 3, new CancellationToken(canceled: true)).Moves);
    }

    [Fact]
    public void Upmaps_that_unbalance_a_pool_are_removed()
    {
        var map = RackMap.Load();
        var groups = Pgs(map, RackMap.ByHost);
        var crowd = Enumerable.Range(0, groups.Count).Where(seed => groups[seed].Contains(1) && !groups[seed].Contains(2)).Take(12)
            .ToDictionary(
                static seed => new PgId(RackMap.ByHost, (uint)seed).ToString(), static _ => (IReadOnlyList<(int From, int To)>)[(1, 2)]);
        var crowded = DraftedMap.Of(map, new OsdMapDraft { UpmapItems = crowd });

        var plan = new UpmapPlanner(crowded, [RackMap.ByHost]).Plan(1, 10_000, CancellationToken.None);

        Assert.Contains(plan.Items, group => crowd.ContainsKey(group.Key) && group.Value.Count == 0);
        Assert.InRange(
            new UpmapPlanner(DraftedMap.Of(crowded, new OsdMapDraft { UpmapItems = plan.Items }), [RackMap.ByHost]).Deviation, 0, 1.01);
    }

    [Fact]
    public void Out_and_down_OSDs_get_no_PGs_and_a_half_weight_OSD_gets_half_its_share()
    {
        const int Out = 3;
        const int Down = 7;
        const int Half = 12;
        var map = RackMap.Load();
        uint[] states = [.. map.Client.OsdStates];
        states[Down] = (uint)OsdState.Exists;
        map = DraftedMap.Of(
            map with { Client = map.Client with { OsdStates = states } },
            new OsdMapDraft { Weights = new Dictionary<int, double> { [Out] = 0, [Half] = 0.5 } });

        var plan = new UpmapPlanner(map, [RackMap.ByHost]).Plan(1, 10_000, CancellationToken.None);

        Assert.DoesNotContain(plan.Items.Values.SelectMany(static items => items), static item => item.To is Out or Down);
        var loads = Pgs(DraftedMap.Of(map, new OsdMapDraft { UpmapItems = plan.Items }), RackMap.ByHost)
            .SelectMany(static osds => osds).CountBy(static osd => osd).ToDictionary();
        Assert.InRange(loads[Half], (loads[Half + 3] / 2) - 2, (loads[Half + 3] / 2) + 2);
    }

    [Fact]
    public void A_compat_weight_set_moves_PGs_away_from_an_OSD()
    {
        var map = RackMap.Load();
        var lighter = DraftedMap.Of(map, new OsdMapDraft { CompatWeights = new Dictionary<int, double> { [0] = 0.5 } });

        Assert.InRange(Count(lighter, 0), 1, Count(map, 0) / 2);
        Assert.All(Pgs(lighter, RackMap.ByHost), osds => CheckRule(lighter, RackMap.ByHost, osds));
    }

    private static int Count(OsdMap map, int osd) => Pgs(map, RackMap.ByHost).Count(osds => osds.Contains(osd));

    private static List<IReadOnlyList<int>> Pgs(OsdMap map, long pool)
    {
        var mapper = new PgMapper(map);
        var count = (int)map.Client.Pools[pool].PgCount;
        return [.. Enumerable.Range(0, count).Select(seed => mapper.Map(new PgId(pool, (uint)seed)).Up)];
    }

    private static int Differences(OsdMap before, OsdMap after, long pool) =>
        Pgs(before, pool).Zip(Pgs(after, pool)).Sum(static pair => pair.First.Except(pair.Second).Count());

    private static void CheckRule(OsdMap map, long pool, IReadOnlyList<int> osds)
    {
        var crush = map.Client.Crush!;
        var hosts = osds.Select(osd => Parent(crush, osd, 1)).ToList();
        Assert.Equal(map.Client.Pools[pool].Size, hosts.Distinct().Count());
        if (pool == RackMap.ByRack)
        {
            Assert.All(osds.CountBy(osd => Parent(crush, osd, 3)), static rack => Assert.Equal(2, rack.Value));
        }
        else if (pool == RackMap.OnHdd)
        {
            Assert.All(osds, osd => Assert.Equal("hdd", crush.ClassNames[crush.ItemClasses[osd]]));
        }
    }

    private static int Parent(CrushMap crush, int item, int type)
    {
        var bucket = crush.Buckets.First(
            bucket => bucket?.Items.Contains(item) == true && !crush.ItemNames[bucket.Id].Contains('~', StringComparison.Ordinal))!;
        return bucket.Type == type ? bucket.Id : Parent(crush, bucket.Id, type);
    }
}
