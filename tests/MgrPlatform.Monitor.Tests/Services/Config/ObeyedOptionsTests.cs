using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Monitor.Tests.Services.Osd;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Config;

/// <summary>Options that decide data layout or safety. The values for pools and for a new cluster are those of ceph-mon 16.2.15.</summary>
public sealed class ObeyedOptionsTests
{
    [Theory]
    [InlineData("8192", 16384u)]
    [InlineData("2015", 4032u)]
    public void The_stripe_unit_is_rounded_up_and_decides_the_stripe_width(string unit, uint width)
    {
        var pool = Create($"osd_pool_erasure_code_stripe_unit={unit} osd_pool_default_type=erasure osd_pool_default_ec_fast_read=true");

        Assert.Equal((PoolType.Erasure, width, true), (pool.Type, pool.StripeWidth, pool.FastRead));
    }

    [Fact]
    public void The_default_pgp_num_applies_only_with_the_default_pg_num()
    {
        const string Options = "osd_pool_default_pg_num=8 osd_pool_default_pgp_num=4";

        Assert.Equal(4u, Create(Options).PgpCountTarget);
        Assert.Equal(16u, Create(Options, ("pg_num", 16)).PgpCountTarget);
    }

    [Fact]
    public void A_new_pool_gets_the_default_flags_and_cache_settings()
    {
        var pool = Create("osd_pool_default_flags=256 osd_pool_default_flag_hashpspool=false osd_pool_default_cache_target_full_ratio=0.5");

        Assert.Equal((PoolFlags.NoScrub | PoolFlags.Creating, 500_000u), (pool.Flags, pool.CacheTargetFullRatioMicro));
    }

    [Fact]
    public void A_new_pool_gets_the_default_rule_or_is_refused()
    {
        var cluster = Start("osd_pool_default_crush_rule=1");
        Assert.Equal(-2, cluster.Leader.Command("osd pool create", ("pool", "p")).Code);

        cluster.Leader.Command("osd crush rule create-replicated", ("name", "r"), ("root", "default"), ("type", "osd"));
        cluster.Leader.Command("osd pool create", ("pool", "p"));

        Assert.Equal(1, cluster.Map.Client.Pools[1].CrushRule);
    }

    // ceph-mon 16.2.15 has these two flags swapped, which defeats the option.
    [Theory]
    [InlineData("yes_i_really_really_mean_it", "p.1.DELETED")]
    [InlineData("yes_i_really_really_mean_it_not_faking", null)]
    public void A_faked_deletion_renames_the_pool(string flag, string? left)
    {
        var cluster = Start("mon_allow_pool_delete=true mon_fake_pool_delete=true");
        cluster.Leader.Command("osd pool create", ("pool", "p"));

        Assert.Equal("pool 'p' removed", cluster.Leader.Command("osd pool delete", ("pool", "p"), ("pool2", "p"), (flag, true)).Status);

        Assert.Equal(left, cluster.Map.Client.PoolNames.Values.SingleOrDefault());
    }

    [Theory]
    [InlineData(20, 0)]
    [InlineData(21, -34)]
    public void The_highest_osd_id_is_limited_by_mon_max_osd(int count, int code) =>
        Assert.Equal(code, Start("mon_max_osd=20").Leader.Command("osd setmaxosd", ("newmax", count)).Code);

    [Fact]
    public void A_new_cluster_gets_the_configured_ratios_and_oldest_client()
    {
        var map = Start("mon_osd_full_ratio=90 mon_osd_nearfull_ratio=0.7 mon_osd_initial_require_min_compat_client=jewel").Map.Daemons;

        Assert.Equal((0.9f, 0.7f, "jewel"), (map.FullRatio, map.NearFullRatio, map.RequireMinCompatClient.ToName()));
    }

    [Fact]
    public void A_new_cluster_enables_the_configured_modules()
    {
        var cluster = new TestQuorum(1, options: Configured("mgr_initial_modules=iostat,alerts")).Start();

        Assert.Equal(["alerts", "iostat"], cluster.Leader.Service<MgrService>().Map.Modules);
    }

    [Theory]
    [InlineData("false", false)]
    [InlineData("true", true)]
    public void An_osd_that_the_operator_marked_out_comes_in_at_its_start_only_if_configured(string value, bool isIn)
    {
        var cluster = Start($"mon_osd_auto_mark_in={value}");
        cluster.Leader.Command("osd out", ("ids", new[] { "1" }));

        cluster.Boot(1, nonce: 2);

        Assert.Equal(isIn, cluster.Map.IsIn(1));
    }

    [Theory]
    [InlineData("false", false)]
    [InlineData("true", true)]
    public void An_osd_that_was_marked_out_automatically_can_be_kept_out(string value, bool isIn)
    {
        var cluster = Start($"mon_osd_auto_mark_auto_out_in={value} mon_osd_down_out_interval=5");
        cluster.Leader.Command("osd down", ("ids", new[] { "1" }));
        cluster.Leader.Pass(TimeSpan.FromSeconds(1));
        cluster.Leader.Pass(TimeSpan.FromSeconds(10));
        Assert.False(cluster.Map.IsIn(1));

        cluster.Boot(1, nonce: 2);

        Assert.Equal(isIn, cluster.Map.IsIn(1));
    }

    private static MonitorOptions Configured(string settings)
    {
        var texts = settings.Split(' ').Select(static setting => setting.Split('=')).ToDictionary(static s => s[0], static s => s[1]);
        return MonitorSettings.Apply(new MonitorOptions(), MonitorSettings.Unset.With(ConfigLevel.File, texts));
    }

    private static OsdCluster Start(string settings)
    {
        var options = Configured(settings);
        var cluster = new OsdCluster(4, options.Osds);
        cluster.Leader.Context.Configure(options.Config);
        return cluster;
    }

    private static PgPool Create(string settings, params (string, object)[] arguments)
    {
        var cluster = Start(settings);
        var result = cluster.Leader.Command("osd pool create", [("pool", "p"), .. arguments]);
        Assert.True(result.IsSuccess, result.Status);
        return cluster.Map.Client.Pools[1];
    }
}
