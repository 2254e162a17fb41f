using System.Net;
using System.Text.Json;
using MgrPlatform.Plugins.Rest.History;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>What the console shows of modules: metrics, health advice and secrets.</summary>
public sealed class ModulePageTests
{
    [Fact]
    public void Samples_older_than_an_hour_are_thinned_and_kept_for_a_day()
    {
        var series = new TimeSeries();

        for (var time = 10; time <= 2 * TimeSeries.Day; time += 10)
        {
            series.Add(time, ("a", time));
        }

        Assert.Equal(30, series.Last(300).Count);
        Assert.Equal(360, series.Last(TimeSeries.Hour).Count);
        Assert.Equal(360 + (23 * 12), series.Last(TimeSeries.Day).Count);
    }

    [Fact]
    public void A_metric_has_its_samples_and_its_current_value_and_a_gap_before_a_series_existed()
    {
        static JsonElement Document(string flaps, int fast) => JsonElement.Parse($$"""
            {"m": [{"name": "flaps_total", "type": "counter", "labels": ["osd"], "series": [{{flaps}}]},
                   {"name": "wait", "type": "histogram", "series": [{"labels": [], "counts": [{{fast}}, 1], "sum": {{fast}}.5}]}]}
            """);
        var history = new MetricHistory();
        history.Record(10, Document("", 1));
        history.Record(20, Document("""{"labels": ["3"], "value": 1}""", 2));

        var metrics = history.Describe("m", Document("""{"labels": ["3"], "value": 4}""", 5), now: 25, seconds: 60);

        Assert.Equal("[10,20,25]", metrics[0]!["time"]!.ToJsonString());
        Assert.Equal("""{"osd=3":[null,1,4]}""", metrics[0]!["series"]!.ToJsonString());
        Assert.Equal("""{"":[1.5,2.5,5.5]}""", metrics[1]!["series"]!.ToJsonString());
        Assert.Equal("""{"":[2,3,6]}""", metrics[1]!["counts"]!.ToJsonString());
    }

    [Fact]
    public void Only_the_largest_series_of_a_metric_are_plotted()
    {
        var series = Enumerable.Range(0, 1000).Select(static number => $$"""{"labels": ["{{number}}"], "value": {{number}}}""");
        var document = JsonElement.Parse($$"""{"m": [{"name": "a", "labels": ["n"], "series": [{{string.Join(',', series)}}]}]}""");

        var metric = new MetricHistory().Describe("m", document, now: 1, seconds: 60)[0]!;

        Assert.Equal(1000, (int)metric["series_count"]!);
        Assert.Equal(Enumerable.Range(992, 8).Select(static n => $"n={n}"), metric["series"]!.AsObject().Select(static one => one.Key));
    }

    [Theory]
    [InlineData("cluster/io_history?seconds=86400", HttpStatusCode.OK)]
    [InlineData("module/m/metric", HttpStatusCode.OK)]
    [InlineData("module/m/metric?seconds=86401", HttpStatusCode.BadRequest)]
    [InlineData("cluster/pg_history?seconds=-1", HttpStatusCode.BadRequest)]
    [InlineData("cluster/log?channel=*", HttpStatusCode.BadRequest)]
    public async Task A_time_range_and_a_log_channel_are_checked(string path, HttpStatusCode expected)
    {
        await using var rest = await RestFixture.StartAsync();

        Assert.Equal(expected, (await rest.SendAsync("GET", path)).Status);
    }

    [Fact]
    public async Task A_module_gives_the_advice_for_its_own_check_but_not_for_one_of_Ceph()
    {
        const string Health = """
            {"checks": {"FLAPS": {"summary": {"message": "osd.1 flaps"}, "detail": []},
                        "OSDMAP_FLAGS": {"summary": {"message": "noout flag(s) set"}, "detail": []}}}
            """;
        await using var rest = await RestFixture.StartAsync(static setup =>
        {
            setup.AnswerCommand = static (_, command) => CommandReply.Success($"{command["prefix"]}" == "health" ? Health : "{}");
            (setup.Documents["pg_status"], setup.Documents["mgr_map"]) = ("{}", """{"active_name": "x"}""");
            setup.Documents["module_features"] = """
                {"m": {"health": {"FLAPS": {"explanation": "Why", "remedy": "How"}, "OSDMAP_FLAGS": {"explanation": "A", "remedy": "B"}}}}
                """;
        });

        var checks = (await rest.GetAsync("cluster/status"))["health"]!["checks"]!;

        string[] fields = ["explanation", "remedy", "module", "command"];
        Assert.Equal(["Why", "How", "m", "ceph health detail"], fields.Select(field => $"{checks["FLAPS"]![field]}"));
        Assert.Equal(["", "", "ceph osd stat"], fields[1..].Select(field => $"{checks["OSDMAP_FLAGS"]![field]}"));
    }

    [Fact]
    public async Task A_secret_argument_is_marked_and_is_accepted_only_in_a_body()
    {
        const string Commands = """{"a": {"sig": ["probe", {"name": "word"}], "perm": "r", "manifest": true, "secret_args": ["word"]}}""";
        await using var rest = await RestFixture.StartAsync(static setup =>
        {
            setup.AnswerCommand = static (_, command) => CommandReply.Success($"{command["prefix"]}" == "probe" ? "" : Commands);
        });

        var (status, problem) = await rest.SendAsync("GET", "command/probe?word=hunter2");

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.DoesNotContain("hunter2", problem!.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, (await rest.SendAsync("POST", "command/probe", """{"word": "hunter2"}""")).Status);
        Assert.DoesNotContain("hunter2", Assert.Single(rest.Host.ClusterLog), StringComparison.Ordinal);
        Assert.Equal("password", $"{(await rest.GetAsync("command"))[0]!["arguments"]![0]!["schema"]!["format"]}");
        Assert.Null((await rest.GetAsync("openapi.json"))["paths"]!["/api/v2/command/probe"]!["get"]);
    }

    [Fact]
    public async Task An_argument_that_an_upgrade_has_made_secret_is_masked_in_the_audit_log()
    {
        var secret = "";
        await using var rest = await RestFixture.StartAsync(setup => setup.AnswerCommand = (_, command) => CommandReply.Success(
            $"{command["prefix"]}" == "probe"
                ? ""
                : $$"""{"a": {"sig": ["probe", {"name": "word"}], "perm": "rw", "manifest": true, "secret_args": [{{secret}}]} }"""));

        await rest.SendAsync("POST", "command/probe", """{"word": "hello"}""");
        secret = "\"word\"";
        await rest.SendAsync("POST", "command/probe", """{"word": "hunter2"}""");

        Assert.Equal(["word=hello", "word=***"], rest.Host.ClusterLog.Select(static line => line.Split(' ')[^1]));
    }

    [Fact]
    public async Task A_pool_whose_pgs_have_not_reported_does_not_seem_to_shrink()
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await using var rest = await RestFixture.StartAsync(setup =>
        {
            setup.Store["growth/1"] = $"{now - 30000}:24 {now - 20000}:48";
            setup.Documents["df"] = """{"pools": [{"id": 1, "name": "p", "stats": {"stored": 0, "max_avail": 0, "quota_bytes": 0}}]}""";
            setup.Documents["pg_summary"] = """{"by_pool": {"1": {"unknown": 32}}}""";
        });

        var pool = (await rest.GetAsync("cluster/pool_growth"))[0]!;

        Assert.Equal([24, 48], pool["history"]!.AsArray().Select(static point => (int)point![1]!));
        Assert.Equal((false, false, null), ((bool)pool["complete"]!, (bool)pool["full"]!, (long?)pool["full_at"]));
    }

    [Fact]
    public async Task A_pool_with_degraded_objects_does_not_seem_to_grow()
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await using var rest = await RestFixture.StartAsync(setup =>
        {
            setup.Store["growth/2"] = $"{now - 20000}:24 {now - 10000}:24";
            setup.Documents["df"] = """{"pools": [{"id": 2, "name": "p", "stats": {"stored": 36, "max_avail": 99, "quota_bytes": 0}}]}""";
            setup.Documents["pool_stats"] = """{"pool_stats": [{"poolid": 2, "stat_sum": {"num_objects_degraded": 6}}]}""";
        });

        var pool = (await rest.GetAsync("cluster/pool_growth"))[0]!;

        Assert.Equal([24, 24], pool["history"]!.AsArray().Select(static point => (int)point![1]!));
        Assert.Equal(
            (0, true, 3, 32), ((double)pool["growth_per_day"]!, (bool)pool["degraded"]!, (int)pool["size"]!, (int)pool["pg_num"]!));
    }
}
