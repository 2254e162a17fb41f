using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Tests;

public sealed class PlacementModelTests
{
    private const long PgBytes = 4000;
    private const long OmapBytes = 7;
    private const long Used = 1_000_000;

    private readonly OsdMap _map = RackMap.Load();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Targets_respect_the_device_class_and_every_level_of_the_rule()
    {
        var model = await ModelChannel.LoadAsync(_map);

        Check("by_host", static (_, _) => true);
        Check("on_hdd", static (_, target) => target.DeviceClass == "hdd");
        Check("by_rack", static (source, target) => target.Location["rack"] == source.Location["rack"]);

        void Check(string pool, Func<PlacementOsd, PlacementOsd, bool> fits) => Assert.All(model.Pools[pool].Pgs.Take(20), pg =>
        {
            var taken = pg.Mapped.Skip(1).SelectMany(osd => model.Buckets[model.Osds[osd].Location["host"]].Osds).Append(pg.Mapped[0]);
            var expected = model.Osds.Keys.Except(taken).Where(osd => fits(model.Osds[pg.Mapped[0]], model.Osds[osd]));
            Assert.Equal(expected, pg.Targets(0));
        });
    }

    [Theory]
    [InlineData(0, false, true)]
    [InlineData(1, false, true)]
    [InlineData(2, false, false)]
    [InlineData(0, true, true)]
    [InlineData(1, true, false)]
    public async Task A_pg_serves_io_if_enough_copies_and_sites_are_up(int stopped, bool isStretched, bool servesIo)
    {
        var down = new PgMapper(_map).Map(new PgId(RackMap.ByHost, 0)).Up.Take(stopped).ToHashSet();
        var states = _map.Client.OsdStates.Select((state, osd) => down.Contains(osd) ? (uint)OsdState.Exists : state);
        var threeHosts = PeeringCrush.None with { BucketCount = 3, BucketBarrier = 1 };
        var pools = _map.Client.Pools.ToDictionary();
        pools[RackMap.ByHost] = pools[RackMap.ByHost] with { PeeringCrush = isStretched ? threeHosts : null };
        var map = _map with { Client = _map.Client with { OsdStates = [.. states], Pools = pools } };

        var reported = (await ModelChannel.LoadAsync(map, RackReports.Report(_map, static _ => 0))).Pgs[0];
        var unreported = (await ModelChannel.LoadAsync(map)).Pgs[0];

        Assert.Equal((servesIo, 3 - stopped), (reported.ServesIo, reported.Copies));
        Assert.Equal((servesIo, null), (unreported.ServesIo, unreported.Copies));
    }

    [Fact]
    public async Task Sizes_that_were_not_reported_are_unknown()
    {
        var model = await ModelChannel.LoadAsync(_map);
        var result = await model.WhatIfAsync(new PlacementChange { Out = [0] }, Token);

        Assert.False(model.IsComplete);
        Assert.Equal("unknown", model.Pgs[0].State);
        long?[] sizes = [model.Pgs[0].ShardBytes, model.Osds[0].Size, model.Osds[0].Used, result.MovedBytes, result.Projected[0]];
        Assert.All(sizes, static size => Assert.Null(size));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_model_of_stale_data_is_not_complete(bool isStale)
    {
        var maps = new OsdMapHistory();
        maps.Add(_map);
        var placement = new ClusterPlacement(maps, () => Report(_map), () => isStale);

        var model = JsonElement.Parse(JsonBytes.Text(placement.Open(0).WriteModel));

        Assert.Equal(!isStale, model.GetProperty("is_complete").GetBoolean());
    }

    [Fact]
    public async Task A_move_is_projected_alike_before_it_is_made_and_while_the_statistics_lag_behind_the_map()
    {
        const long Shard = PgBytes + OmapBytes;
        var statistics = Report(_map);
        var model = await ModelChannel.LoadAsync(_map, statistics);
        var pg = model.Pgs[0];
        var (source, target) = (pg.Mapped[0], pg.Targets(0)[0]);

        var result = await model.WhatIfAsync(Wanted(pg, [.. pg.Mapped.SetItem(0, target)]), Token);
        var moving = await ModelChannel.LoadAsync(WithPair(pg.Id, source, target), statistics);
        var held = await moving.WhatIfAsync(Wanted(pg, [.. moving.Pgs[0].Acting.Reverse()]), Token);

        Assert.True(model.IsComplete);
        Assert.Equal((Shard, Used - Shard, Used + Shard), (result.MovedBytes, result.Projected[source], result.Projected[target]));
        Assert.Equal((Used, Used + Shard), (moving.Osds[target].Used, moving.Osds[target].Projected));
        Assert.Equal([("unknown", true), ("active+clean", false)], moving.Pgs.Take(2).Select(static pg => (pg.State, pg.IsMoving)));
        Assert.Equal("""{"prefix":"osd rm-pg-upmap-items","pgid":"1.0"}""", Assert.Single(held.Commands).ToJsonString());
        Assert.All(held.Projected.Values, static used => Assert.Equal(Used, used));
    }

    [Fact]
    public async Task The_size_of_a_shard_follows_erasure_coding_and_compression()
    {
        var pools = _map.Client.Pools.ToDictionary();
        pools[RackMap.ByRack] = pools[RackMap.ByRack] with { StripeWidth = 4 * 4096 };
        var map = _map with { Client = _map.Client with { Pools = pools } };

        var model = await ModelChannel.LoadAsync(map, Report(map));

        Assert.Equal((PgBytes / 4) + OmapBytes, model.Pools["by_rack"].Pgs[0].ShardBytes);
        Assert.Equal((PgBytes / 2) + OmapBytes, model.Pools["on_hdd"].Pgs[0].ShardBytes);
    }

    [Fact]
    public async Task A_pool_that_merges_pgs_is_pinned()
    {
        var pools = _map.Client.Pools.ToDictionary();
        pools[RackMap.ByHost] = pools[RackMap.ByHost] with { PgCountTarget = 8 };

        var model = await ModelChannel.LoadAsync(_map with { Client = _map.Client with { Pools = pools } });

        Assert.All(model.Pools["by_host"].Pgs, static pg => Assert.Equal("the pool is merging PGs until its pg_num is 8", pg.Pinned));
        Assert.Null(model.Pools["on_hdd"].Pgs[0].Pinned);
    }

    [Fact]
    public async Task Erasure_coded_shards_move_in_a_chain_but_not_in_a_cycle()
    {
        var model = await ModelChannel.LoadAsync(_map);
        var pg = model.Pools["by_rack"].Pgs[0];
        var (first, second, free) = (pg.Mapped[0], pg.Mapped[1], pg.Targets(0)[0]);
        int[] chain = [second, free, .. pg.Mapped[2..]];

        var chained = await model.WhatIfAsync(Wanted(pg, chain), Token);
        var swapped = await model.WhatIfAsync(Wanted(pg, [second, first, .. pg.Mapped[2..]]), Token);

        Assert.Equal($"[{second},{free},{first},{second}]", Assert.Single(chained.Commands)["id"]!.ToJsonString());
        Assert.Contains("cycle", swapped.Refused[pg.Id], StringComparison.Ordinal);
        Assert.False(pg.CanMove(1, first, chain));
    }

    [Fact]
    public async Task A_rule_that_is_not_understood_is_named_and_allows_no_move()
    {
        var crush = _map.Client.Crush!;
        var rule = crush.Rules[0]! with { Steps = [new CrushStep((CrushOperation)99, 0, 0), .. crush.Rules[0]!.Steps] };
        var client = _map.Client with { Crush = crush with { Rules = [rule, .. crush.Rules.Skip(1)] } };

        var model = await ModelChannel.LoadAsync(_map with { Client = client });

        Assert.StartsWith("CRUSH rule 'by_host' has steps other than", model.Pools["by_host"].Unsupported, StringComparison.Ordinal);
        Assert.Empty(model.Pgs[0].Targets(0));
        Assert.Null(model.Pools["by_rack"].Unsupported);
    }

    [Fact]
    public async Task A_change_that_names_something_unknown_is_an_error()
    {
        var model = await ModelChannel.LoadAsync(_map);
        (PlacementChange Change, string Message)[] cases =
        [
            (new() { Out = [39] }, "there is no OSD 'osd.39'"),
            (Wanted(model.Pgs[0], [0, 5, -2]), "there is no OSD 'osd.-2'"),
            (new() { Mapped = new Dictionary<string, IReadOnlyList<int>> { ["2.80"] = [] } }, "there is no PG '2.80'"),
            (Rule("x", "hdd"), "there is no pool 'x'"),
            (Rule("by_host", "x"), "there is no CRUSH rule 'x'"),
            (Rule("by_rack", "hdd"), "CRUSH rule 'hdd' is not for the type and size of pool 'by_rack'"),
        ];

        foreach (var (change, message) in cases)
        {
            var error = await Assert.ThrowsAsync<ModuleCallException>(() => model.WhatIfAsync(change, Token).AsTask());
            Assert.Equal((-22, message), (error.Errno, error.Message));
        }

        Assert.Throws<ModuleCallException>(() => WithPair("nonsense", 0, 1));

        static PlacementChange Rule(string pool, string rule) => new() { Rules = new Dictionary<string, string> { [pool] = rule } };
    }

    [Fact]
    public async Task A_draft_drops_an_upmap_that_puts_two_replicas_on_one_host()
    {
        var model = await ModelChannel.LoadAsync(_map);
        int[] osds = [.. model.Pgs[0].Mapped];
        var neighbor = model.Buckets[model.Osds[osds[1]].Location["host"]].Osds.First(osd => osd != osds[1]);
        var history = new OsdMapHistory();
        history.Add(_map);
        var placement = new ClusterPlacement(history);

        Assert.Equal(osds, placement.FindPgs(RackMap.ByHost, 0, Pair("1.0", osds[0], neighbor))![0].Up);
        Assert.Equal(osds, placement.FindPage(RackMap.ByHost, 0, Pair("1.0", osds[0], neighbor))!.Pgs[0].Up);
    }

    [Fact]
    public void As_in_Ceph_an_upmap_is_invalid_with_a_missing_shard_or_an_OSD_of_another_take()
    {
        var tree = CrushIndex.Of(_map.Client.Crush);
        int[] racks = [tree.Find("r0")!.Value, tree.Find("r1")!.Value];
        int[] osds = [.. racks.Select(rack => tree.DevicesBelow(rack).Min())];
        var steps = racks.SelectMany<int, CrushStep>(static rack =>
            [new(CrushOperation.Take, rack, 0), new(CrushOperation.ChooseLeafFirst, 1, 1), new(CrushOperation.Emit, 0, 0)]);
        var reach = CrushReach.Of(tree.Map with { Rules = [tree.Map.Rules[0]! with { Steps = [.. steps] }] }, 0);

        Assert.Null(reach.FindFault(osds, 2));
        Assert.Equal($"osd.{osds[1]} is not in r0, which the rule takes for its position", reach.FindFault([osds[1], osds[0]], 2));
        Assert.Equal("CRUSH finds no OSD for one of the shards", reach.FindFault([osds[0], CrushMapper.NoDevice], 2));
    }

    private static PlacementChange Wanted(PlacementPg pg, int[] osds) =>
        new() { Mapped = new Dictionary<string, IReadOnlyList<int>> { [pg.Id] = osds } };

    private static OsdMapDraft Pair(string pg, int from, int to) =>
        new() { UpmapItems = new Dictionary<string, IReadOnlyList<(int From, int To)>> { [pg] = [(from, to)] } };

    private OsdMap WithPair(string pg, int from, int to) => DraftedMap.Of(_map, Pair(pg, from, to));

    /// <summary>All PGs are clean and of one size. The pool on HDDs is compressed by half.</summary>
    private static PgMapSnapshot Report(OsdMap map)
    {
        var counts = new long[ObjectStatSum.Count];
        (counts[(int)ObjectStat.Bytes], counts[(int)ObjectStat.OmapBytes]) = (PgBytes, OmapBytes);
        var clean = new PgStat { State = PgState.Active | PgState.Clean, Stats = ObjectStatSum.From(counts) };
        var mapper = new PgMapper(map);
        var pgs = map.Client.Pools
            .SelectMany(static pool => Enumerable.Range(0, (int)pool.Value.PgCount).Select(seed => new PgId(pool.Key, (uint)seed)))
            .ToDictionary(static pg => pg, pg => clean with { Up = mapper.Map(pg).Up, Acting = mapper.Map(pg).Up });
        var replicas = pgs.Where(static pg => pg.Key.Pool == RackMap.OnHdd).SelectMany(static pg => pg.Value.Up).CountBy(static osd => osd);
        var half = new OsdStat { Statfs = StoreStatfs.Zero with { Total = 2 * Used, Available = Used } };
        return PgMap.Restore(map, new PgMapImage
        {
            Pgs = pgs,
            Osds = Enumerable.Range(0, map.Client.MaxOsd).ToDictionary(static osd => osd, _ => half),
            PoolStatfs = replicas.ToDictionary(
                static osd => (RackMap.OnHdd, osd.Key), static osd => StoreStatfs.Zero with { Allocated = osd.Value * PgBytes / 2 }),
        });
    }
}
