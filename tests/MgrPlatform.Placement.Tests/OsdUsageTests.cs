using MgrPlatform.Configuration;
using MgrPlatform.Manager.State;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.PluginSdk.Placement;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Placement.Tests.RackReports;

namespace MgrPlatform.Placement.Tests;

/// <summary>The three parts of an OSD's usage, and its PG limit. Only the pool <c>by_host</c> has data.</summary>
public sealed class OsdUsageTests
{
    private const float FullRatio = 0.75f;

    private readonly OsdMap _map = RackMap.Load() with { Daemons = new OsdMapDaemonPart { FullRatio = FullRatio } };

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task A_db_device_is_fixed_usage_and_undeleted_pgs_are_not_projected(int undeleted)
    {
        var model = await ModelChannel.LoadAsync(_map, Report(_map, osd => osd % 2 == 0 ? undeleted : 0));

        var osd = model.Osds[0];
        var shards = model.Pools["by_host"].Pgs.Count(static pg => pg.Mapped.Contains(0));
        Assert.Equal(Shard, model.Pools["by_host"].Pgs[0].ShardBytes);
        Assert.Equal((Db, undeleted * Shard, undeleted), (osd.Fixed, osd.Undeleted, osd.UndeletedPgs));
        Assert.Equal((Db + ((shards + undeleted) * Shard), Db + (shards * Shard)), (osd.Used, osd.Projected));
        Assert.Equal(model.Pgs.Count(static pg => pg.Mapped.Contains(0)) + undeleted, osd.PgCount);
    }

    [Fact]
    public async Task A_store_that_does_not_report_its_data_has_unknown_parts_while_it_deletes()
    {
        var model = await ModelChannel.LoadAsync(_map, Report(_map, static osd => osd == 0 ? 3 : 0, isBlueStore: false));

        Assert.Equal((null, null, 3), (model.Osds[0].Fixed, model.Osds[0].Undeleted, model.Osds[0].UndeletedPgs));
        Assert.Equal(Db, model.Osds[1].Fixed);
    }

    [Fact]
    public async Task The_free_space_of_a_pool_ends_where_its_first_osd_is_full()
    {
        var model = await ModelChannel.LoadAsync(_map, Report(_map, static _ => 0));
        var pool = model.Pools["by_host"];

        var result = await model.WhatIfAsync(new PlacementChange { Out = [0, 1, 2] }, TestContext.Current.CancellationToken);

        var room = model.Osds.Values.Min(osd => (((double)FullRatio * Size) - osd.Used!.Value) / ShareOf(osd.Id));
        Assert.Equal(room, pool.Free!.Value, 2.0);
        Assert.InRange(result.Free["by_host"]!.Value, 1, pool.Free.Value);

        // Unless pg_num is a power of two, some PGs get twice as much of the new data.
        double ShareOf(int osd) => Enumerable.Range(0, 4096)
            .Select(hash => pool.Pgs[(int)PgMapper.StableModulo((uint)hash, (uint)pool.Pgs.Count)])
            .Average(pg => pg.Mapped.Contains(osd) ? 1 : 0);
    }

    [Fact]
    public void The_pg_limit_follows_the_reported_options_then_the_monitors_then_the_defaults()
    {
        SnapshotOption[] entries =
        [
            new("global", "", "mon_max_pg_per_osd", "100"),
            new("osd.1", "", "osd_max_pg_per_osd_hard_ratio", "1.5"),
        ];
        var fromFile = new DaemonConfig(
            new Dictionary<string, OrderedDictionary<int, string>> { ["mon_max_pg_per_osd"] = new() { [2] = "20", [1] = "100" } },
            new Dictionary<string, string>());

        var settings = new OsdSettings(
            entries, new ConfigSnapshot(ManagerKeys.All), osd => new DaemonFacts(osd.Id == "2" ? fromFile : null));

        Assert.Equal([300, 150, 60], Enumerable.Range(0, 3).Select(osd => settings.MaxPgs(_map, osd)));
        Assert.Equal(750, OsdSettings.Defaults.MaxPgs(_map, 0));
    }

    [Fact]
    public void Ceph_21_has_twice_the_pg_limit_unless_the_option_is_set()
    {
        var map = _map with { Daemons = _map.Daemons with { RequireOsdRelease = Release.Umbrella } };
        var pinned = new OsdSettings([new("global", "", "mon_max_pg_per_osd", "250")], new ConfigSnapshot(ManagerKeys.All));

        Assert.Equal(1500, OsdSettings.Defaults.MaxPgs(map, 0));
        Assert.Equal(750, pinned.MaxPgs(map, 0));
        Assert.Equal([KeyValuePair.Create("mon_max_pg_per_osd", "500")], OsdSettings.Defaults.OfMonitors(map));
        Assert.Equal([KeyValuePair.Create("mon_max_pg_per_osd", "250")], pinned.OfMonitors(map));
        Assert.Empty(OsdSettings.Defaults.OfMonitors(_map));
    }

    [Fact]
    public void A_drained_mark_does_not_apply_to_a_replacement_with_the_same_id()
    {
        var uuid = Guid.NewGuid();
        var history = new OsdMapHistory();
        history.Add(_map with { Daemons = _map.Daemons with { Uuids = [uuid, Guid.NewGuid()] } });
        SnapshotOption[] entries = [new("osd.0", "", "mgrp_drained", $"{uuid}"), new("osd.1", "", "mgrp_drained", $"{uuid}")];

        var settings = new OsdSettings(entries, new ConfigSnapshot(ManagerKeys.All));

        Assert.Equal([true, false, false], Enumerable.Range(0, 3).Select(osd => settings.IsDrained(history.Newest!, osd)));
    }
}
