using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Overview;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class ConsoleRouteTests
{
    private const string MonitorCommands = """
        {"a": {"sig": ["osd", "reweight", {"name": "id", "type": "CephOsdName"}, {"name": "weight", "type": "CephFloat", "range": "0|1"}],
               "perm": "rw"},
         "b": {"sig": ["config", "dump"], "perm": "r"},
         "c": {"sig": ["auth", "ls"], "perm": "rx", "module": "auth"},
         "e": {"sig": ["osd", "new"], "perm": "rw", "module": "osd"},
         "d": {"sig": ["osd", "stat"], "perm": "r"}}
        """;

    [Theory]
    [InlineData("GET", "cluster/command?prefix=osd+stat", HttpStatusCode.OK)]
    [InlineData("GET", "cluster/pool", HttpStatusCode.OK)]
    [InlineData("GET", "cluster/full_ratios", HttpStatusCode.OK)]
    [InlineData("GET", "cluster/command?prefix=osd+reweight&id=0&weight=0", HttpStatusCode.MethodNotAllowed)]
    [InlineData("POST", "cluster/command?prefix=osd+reweight&id=0&weight=0", HttpStatusCode.Forbidden)]
    [InlineData("POST", "cluster/assessment", HttpStatusCode.Forbidden)]
    [InlineData("DELETE", "cluster/pool/1", HttpStatusCode.Forbidden)]
    [InlineData("GET", "cluster/command?prefix=config+dump", HttpStatusCode.Forbidden)]
    [InlineData("GET", "cluster/config", HttpStatusCode.Forbidden)]
    [InlineData("GET", "cluster/config/public_network", HttpStatusCode.Forbidden)]
    [InlineData("GET", "cluster/sync_object/config", HttpStatusCode.Forbidden)]
    [InlineData("GET", "events", HttpStatusCode.Forbidden)]
    [InlineData("GET", "events?type=health&type=clog", HttpStatusCode.Forbidden)]
    public async Task A_read_only_key_changes_nothing_and_sees_no_secrets(string method, string path, HttpStatusCode expected)
    {
        await using var rest = await StartAsync(withKey: false);
        var key = await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "guest", ["read_only"] = true });
        rest.Client.DefaultRequestHeaders.Add("Authorization", $"Bearer guest:{key.Output}");

        Assert.Equal(expected, (await rest.SendAsync(method, path)).Status);
    }

    [Theory]
    [InlineData("Origin", "https://example.org")]
    [InlineData("Origin", "null")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Sec-Fetch-Site", "same-site")]
    public async Task A_cross_site_request_is_refused_even_with_a_key(string header, string value)
    {
        await using var rest = await StartAsync();
        rest.Client.DefaultRequestHeaders.Add(header, value);

        Assert.Equal(HttpStatusCode.Forbidden, (await rest.SendAsync("GET", "session")).Status);
    }

    [Fact]
    public async Task Monitor_commands_are_passed_to_the_host_and_those_that_handle_keys_are_forbidden()
    {
        await using var rest = await StartAsync();
        async Task<HttpStatusCode> PostAsync(string body) => (await rest.SendAsync("POST", "cluster/command", body)).Status;

        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("""{"prefix": "auth ls"}"""));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("""{"prefix": "osd new"}"""));
        Assert.Equal(HttpStatusCode.OK, await PostAsync("""{"prefix": "osd reweight", "id": "osd.1", "weight": ["1"]}"""));

        var sent = Assert.Single(rest.Host.SentCommands, static sent => sent.Command.ContainsKey("id"));
        Assert.Equal("""{"prefix":"osd reweight","id":"osd.1","weight":"1","format":"json"}""", sent.Command.ToJsonString());
        Assert.Contains("key 'ada' sends 'osd reweight'", Assert.Single(rest.Host.ClusterLog), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3 OSDs are down", ErrorCode.Busy, HttpStatusCode.Conflict)]
    [InlineData(null, ErrorCode.Busy, HttpStatusCode.Conflict)]
    [InlineData("Verdict: unsafe", ErrorCode.Canceled, HttpStatusCode.UnprocessableEntity)]
    [InlineData(null, ErrorCode.Canceled, HttpStatusCode.InternalServerError)]
    public async Task The_error_of_a_command_has_its_output_if_there_is_any(string? output, int errno, HttpStatusCode expected)
    {
        await using var rest = await RestFixture.StartAsync(setup => setup.AnswerCommand = (_, command) =>
            $"{command["prefix"]}" == "get_command_descriptions"
                ? CommandReply.Success(MonitorCommands)
                : new CommandReply(-errno, output ?? "", "not safe"));

        var (status, problem) = await rest.SendAsync("GET", "cluster/command?prefix=osd+stat");

        Assert.Equal(expected, status);
        Assert.Equal("not safe", (string?)problem!["detail"]);
        Assert.Equal(output, (string?)problem["stdout"]);
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(700, 4)]
    public async Task A_pool_is_forecast_to_be_full_when_it_reaches_its_free_space_or_its_quota(int quota, int days)
    {
        const long Day = 86400;
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await using var rest = await RestFixture.StartAsync(setup =>
        {
            setup.Store["growth/1"] = $"{now - (20 * Day)}:9999 damaged {now - (2 * Day)}:100 {now - Day}:200";
            setup.Documents["df"] =
                $$$"""{"pools": [{"id": 1, "name": "p", "stats": {"stored": 300, "max_avail": 1000, "quota_bytes": {{{quota}}} }}]}""";
        });

        var pool = (await rest.GetAsync("cluster/pool_growth"))[0]!;

        Assert.Equal((100, days), (Math.Round((double)pool["growth_per_day"]!), Math.Round(((double)pool["full_at"]! - now) / Day)));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"script": " "}""")]
    [InlineData("""{"script": ["ceph osd pause"]}""")]
    public async Task An_assessment_without_a_script_is_refused(string body)
    {
        await using var rest = await StartAsync();

        Assert.Equal(HttpStatusCode.BadRequest, (await rest.SendAsync("POST", "cluster/assessment", body)).Status);
    }

    [Fact]
    public async Task The_full_ratios_are_those_of_the_osd_map_and_null_if_unset()
    {
        await using var rest = await RestFixture.StartAsync(
            static setup => setup.Documents["osd_map"] = """{"epoch": 1, "nearfull_ratio": 0.699999988079071, "full_ratio": 0}""");

        Assert.Equal("""{"nearfull":0.7,"full":null}""", (await rest.GetAsync("cluster/full_ratios")).ToJsonString());
    }

    [Theory]
    [InlineData("pool 'images' has no replicas configured", "images")]
    [InlineData("pool 'a; reboot' has no replicas configured", "NAME")]
    public void Advice_inserts_only_shell_safe_names_into_its_command(string detail, string word) =>
        Assert.Equal($"ceph osd pool get {word} size", HealthAdvice.For("POOL_NO_REDUNDANCY", detail).Command);

    private static Task<RestFixture> StartAsync(bool withKey = true) => RestFixture.StartAsync(
        static setup => setup.AnswerCommand = static (target, command) => CommandReply.Success(
            $"{command["prefix"]}" != "get_command_descriptions" ? "" : target == CephTarget.Mgr ? SmallCluster.Commands : MonitorCommands),
        withKey);
}
