using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Modules.Features.Placement;
using MgrPlatform.Placement.Reviews;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

public sealed class FixReviewTests
{
    private OsdMap _map = RackMap.Load();
    private PgMapSnapshot? _statistics;

    public FixReviewTests() =>
        _map = _map with { Daemons = _map.Daemons with { FullRatio = 0.95f, BackfillFullRatio = 0.9f, NearFullRatio = 0.85f } };

    [Theory]
    [InlineData("osd out 3", true, @"^It moves about \d+ KiB in \d+ shards. The fullest OSD is then osd")]
    [InlineData("osd pause", false, "^The fix is withheld. Its simulation shows: .*paused")]
    [InlineData("osd pool set nosuch size 2", false, "would refuse it: unrecognized pool")]
    [InlineData("osd pool set by_host min_size 3", false, "would then stop")]
    [InlineData("osd require-osd-release reef", true, "is not simulated")]
    [InlineData("osd force-create-pg 1.0 --yes-i-really-mean-it", true, "is not simulated")]
    [InlineData("osd set-full-ratio 0.96", true, @"^Writes stop when an OSD reaches 96.0%, and osd.\d+ is at")]
    [InlineData("./repair.sh", true, "is not simulated")]
    [InlineData("ceph config set osd osd_max_backfills 2", true, "^$")]
    [InlineData("systemctl stop ceph-osd@{0..9}", false, "I/O stops")]
    [InlineData("for i in {0..20}; do ceph-volume lvm zap --osd-id $i; done", false, "Data can be lost")]
    public void A_fix_is_accepted_or_withheld_with_its_effect(string script, bool isAccepted, string effect)
    {
        var review = Review(Fix(script))[0];

        Assert.Matches(effect, review.Effect ?? "");
        Assert.Equal(isAccepted, review.IsAccepted);
    }

    [Theory]
    [InlineData(1_000_000, true, @"^When pool 'by_host' has grown to its new quota, the fullest of its OSDs is osd.\d+ at")]
    [InlineData(1_000_000_000, false, "^The fix is withheld. .*The new quota of pool 'by_host' does not fit")]
    public void A_higher_quota_is_recommended_only_if_it_fits_even_if_it_restores_io(long quota, bool isAccepted, string effect)
    {
        var pools = _map.Client.Pools.ToDictionary(static pool => pool.Key, static pool => pool.Value with { QuotaMaxBytes = 1000 });
        _map = _map with { Client = _map.Client with { Pools = pools } };

        var review = Review(Urgent($"osd pool set-quota by_host max_bytes {quota}"))[0];

        Assert.Matches(effect, review.Effect);
        Assert.Equal(isAccepted, review.IsAccepted);
    }

    [Fact]
    public void A_fix_must_pass_on_top_of_the_accepted_ones_and_a_withheld_one_leaves_no_trace()
    {
        var osds = new PgMapper(_map).Map(new(RackMap.ByHost, 0)).Up;
        ProposedFix[] fixes = [Urgent($"osd down {osds[0]}"), Urgent($"osd down {osds[1]}"), Fix("osd set noscrub")];

        var reviews = Review(fixes);

        Assert.True(Review(fixes[1])[0].IsAccepted);
        Assert.Equal([true, false, true], reviews.Select(static review => review.IsAccepted));
        Assert.Contains("not together", reviews[1].Effect, StringComparison.Ordinal);
    }

    [Fact]
    public void The_effect_of_a_fix_does_not_include_those_above_it() =>
        Assert.Equal(Review(Fix("osd out 20"))[0].BytesMoved, Review(Fix("osd out 3"), Fix("osd out 20"))[1].BytesMoved);

    [Fact]
    public void Unknown_sizes_withhold_a_fix_unless_it_restores_io()
    {
        _statistics = PgMapSnapshot.Empty;

        Assert.True(Review(Fix("osd out 3")) is [{ IsAccepted: false, ShouldRetry: true }]);
        Assert.True(Review(Urgent("osd out 3")) is [{ IsAccepted: true, BytesMoved: null }]);
    }

    [Fact]
    public void The_remedy_names_a_host_that_is_down()
    {
        var tree = CrushIndex.Of(_map.Client.Crush);
        var down = tree.DevicesBelow(tree.Find("h0")!.Value).ToHashSet();
        var states = _map.Client.OsdStates.Select((state, osd) => down.Contains(osd) ? (uint)OsdState.Exists : state);
        _map = _map with { Client = _map.Client with { OsdStates = [.. states] } };

        Assert.Contains("host h0", Review(Fix("osd pool set by_host min_size 3"))[0].Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_hold_is_suggested_for_a_new_rule()
    {
        var review = Review(Fix("osd pool set by_host crush_rule hdd"))[0];

        Assert.Contains("rebalance hold", review.Effect, StringComparison.Ordinal);
    }

    [Fact]
    public void The_fix_that_takes_the_last_pool_off_a_device_class_reports_that()
    {
        _map = RunbookTests.LoadMap();
        var pool = _map.Client.Pools[RackMap.ByHost];
        var client = _map.Client with
        {
            Pools = new Dictionary<long, PgPool> { [1] = pool, [2] = pool },
            PoolNames = new Dictionary<long, string> { [1] = "a", [2] = "b" },
        };
        _map = _map with { Client = client };

        var reviews = Review(Fix("osd pool set a crush_rule hdd"), Fix("osd pool set b crush_rule hdd"));

        Assert.Equal([false, true], reviews.Select(static review => review.Effect!.Contains("of class ssd", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_osd_may_be_marked_in_although_ceph_hides_its_size()
    {
        var weights = _map.Client.OsdWeights.Select(static (weight, osd) => osd == 3 ? 0 : weight);
        _map = _map with { Client = _map.Client with { OsdWeights = [.. weights] } };
        var image = RackReports.Report(_map, static _ => 0).ToImage();
        _statistics = PgMap.Restore(_map, image with { Osds = image.Osds.Where(static osd => osd.Key != 3).ToDictionary() });

        var review = Review(Fix("osd in 3"))[0];

        Assert.True(review.IsAccepted, review.Effect);
        Assert.Contains("The usage of osd.3 is unknown", review.Effect, StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_that_is_not_simulated_is_not_shown_as_moving_nothing()
    {
        var crush = _map.Client.Crush!;
        var straws = crush.Buckets.Select(static bucket =>
            bucket is null ? null : bucket with { Algorithm = CrushAlgorithm.Straw, Derived = bucket.Weights });
        _map = _map with { Client = _map.Client with { Crush = crush with { Buckets = [.. straws] } } };

        var reviews = Review(Fix("osd crush reweight osd.3 0"), new ProposedFix { Script = "ceph balancer on", MovesData = true });

        Assert.All(reviews, static review => Assert.True(review is { MovesData: true, BytesMoved: null }));
        Assert.StartsWith($"{FixWording.UnknownMovement} 'osd crush reweight osd.3 0' is not", reviews[0].Effect, StringComparison.Ordinal);
        Assert.Equal(FixWording.UnknownMovement, reviews[1].Effect);
    }

    [Fact]
    public void Fixes_that_leave_the_map_unchanged_do_not_use_up_the_budget()
    {
        var fixes = Enumerable.Range(0, 201).Select(static crash => Fix($"ceph crash info {crash}"));

        Assert.All(Review([.. fixes]), static review => Assert.True(review is { IsAccepted: true, Effect: null }));
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 20)]
    public void A_large_cluster_gets_few_simulations_of_each_kind(bool isThorough, int expected)
    {
        var budget = new ReviewBudget(100_000, isThorough);

        Assert.Equal(expected, Enumerable.Range(0, 50).Count(_ => budget.Take("a") is null));
        Assert.Null(budget.Take("b"));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"fixes": [{"scirpt": "osd pause"}]}""")]
    [InlineData("""{"fixes": [{"upmaps": {"1.0": [1]}}]}""")]
    public void A_malformed_request_is_refused(string json) =>
        Assert.Throws<ModuleCallException>(() => ChangeReader.Fixes(JsonElement.Parse(json)));

    private static ProposedFix Fix(string script) => new() { Script = script };

    private static ProposedFix Urgent(string script) => new() { Script = script, RestoresIo = true };

    private FixReview[] Review(params ProposedFix[] fixes)
    {
        var history = new OsdMapHistory();
        history.Add(_map);
        var placement = new ClusterPlacement(history, () => _statistics ??= RackReports.Report(_map, static _ => 0));
        var list = string.Join(',', fixes.Select(static fix => fix.ToJson()));
        var requests = ChangeReader.Fixes(JsonElement.Parse($$"""{"fixes": [{{list}}]}"""));
        var result = JsonBytes.Text(json => placement.WriteFixReviews(json, requests, false, TestContext.Current.CancellationToken));
        return JsonElement.Parse(result).GetProperty("reviews").GetList(static review => new FixReview(review));
    }
}
