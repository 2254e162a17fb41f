using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>With a manifest, the test host refuses what the manager would refuse.</summary>
public sealed class ManifestTests : IDisposable
{
    private const string Everything =
        """{"documents": ["osd_map"], "commands": ["osd"], "store": ["seen/"], "health": true, "cluster_log": true}""";

    private readonly string _manifest = Path.GetTempFileName();

    public void Dispose() => File.Delete(_manifest);

    [Theory]
    [InlineData("osd_map", "osdmap", """may not read 'osd_map'; add "documents": ["osd_map"]""")]
    [InlineData("\"osd\"", "\"osd sett\"", """may not send 'osd set'; add "commands": ["osd set"]""")]
    [InlineData("\"osd\"", "\"os\"", "may not send 'osd set'")]
    [InlineData("seen/", "other/", "may not write the key 'seen/1'")]
    [InlineData("\"health\": true", "\"health\": false", "may not raise health checks")]
    [InlineData("cluster_log", "progress", "may not write to the cluster log")]
    public async Task A_call_without_its_capability_is_denied(string right, string wrong, string message)
    {
        await using var allowed = await StartAsync(Everything);
        await using var denied = await StartAsync(Everything.Replace(right, wrong, StringComparison.Ordinal));

        Assert.Equal(CommandReply.Success(), await allowed.CommandAsync("act"));
        Assert.Equal("Unset it.", allowed.Health["ACTED"].Remedy);
        var reply = await denied.CommandAsync("act");
        Assert.Equal(-ErrorCode.AccessDenied, reply.Code);
        Assert.Contains(message, reply.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_with_NaN_is_not_sent()
    {
        await using var host = await StartAsync(Everything);

        var reply = await host.CommandAsync("nan");

        Assert.Equal((-22, "the argument 'weight' of 'osd reweight' must be a finite number"), (reply.Code, reply.Status));
        Assert.Empty(host.SentCommands);
    }

    [Fact]
    public void A_limit_is_read_as_the_manager_reads_it()
    {
        File.WriteAllText(_manifest, """{"name": "a", "limits": {"metric_series": 20.0}}""");
        Assert.Equal(20, ManifestRules.Load(_manifest).MetricSeries);

        File.WriteAllText(_manifest, """{"name": "a", "limits": {"metric_series": "20"}}""");
        var error = Assert.Throws<InvalidDataException>(() => ManifestRules.Load(_manifest));
        Assert.EndsWith("limits.metric_series must be a whole number, without quotes", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("top", """{"count": 5, "order": "up", "osds": [0, "1"]}""", "")]
    [InlineData("top", """{"count": 99}""", "the argument 'count' must be from 1 to 5")]
    [InlineData("top", """{"count": 1.5}""", "the argument 'count' must be a whole number")]
    [InlineData("top", "{}", "the argument 'count' is missing")]
    [InlineData("top", """{"count": 1, "order": "left"}""", "the argument 'order' must be one of up, down")]
    [InlineData("top", """{"count": 1, "osds": [0, -1]}""", "the argument 'osds' must be 0 or more")]
    [InlineData("top", """{"count": 1, "ordre": "up"}""", "'top' has no argument 'ordre'; it has count, order, osds")]
    [InlineData("tip", "{}", "the module declares no command 'tip'")]
    public async Task Arguments_must_fit_their_declaration(string prefix, string arguments, string message)
    {
        await using var host = await StartAsync("{}");

        var reply = await host.CommandAsync(prefix, JsonNode.Parse(arguments)!.AsObject());

        Assert.Equal((message.Length == 0 ? 0 : -ErrorCode.Invalid, message), (reply.Code, reply.Status));
    }

    [Fact]
    public async Task Options_must_fit_their_declaration()
    {
        await using var host = await StartAsync("{}");

        await host.SetOptionAsync("quota", "2GiB");
        await host.SetOptionAsync("log_level", "debug");

        Assert.Equal(2L << 30, host.Module.Quota);
        await Assert.ThrowsAsync<ArgumentException>(() => host.SetOptionAsync("quota", "5"));
        await Assert.ThrowsAsync<ArgumentException>(() => host.SetOptionAsync("quota", "many"));
        await Assert.ThrowsAsync<ArgumentException>(() => host.SetOptionAsync("quote", "2048"));
    }

    [Fact]
    public async Task A_value_that_the_monitors_would_refuse_is_not_stored()
    {
        await using var host = await StartAsync(Everything);
        var (store, ct) = (host.Module.Host.Store, TestContext.Current.CancellationToken);

        await store.SetAsync("seen/1", new string('é', 32 * 1024), ct);
        await Assert.ThrowsAsync<ModuleCallException>(() => store.SetAsync("seen/2", new string('é', (32 * 1024) + 1), ct));

        Assert.Equal(["seen/1"], host.Store.Keys);
    }

    [Fact]
    public async Task A_page_must_name_a_read_only_command_without_required_arguments()
    {
        await File.WriteAllTextAsync(
            _manifest, """{"name": "x", "pages": [{"title": "Top", "command": "top"}]}""", TestContext.Current.CancellationToken);

        await Loading.FailsAsync<Acting>("the page's command 'top'", setup => setup.Manifest = _manifest);
    }

    [Fact]
    public async Task Without_a_manifest_nothing_is_checked_and_secrets_stay_out_of_messages()
    {
        await using var host = await TestHost.StartAsync<Acting>(setup => setup.Options["pin"] = "hunter2");

        Assert.True((await host.CommandAsync("top", new() { ["count"] = 99 })).IsSuccess);
        var reply = await host.CommandAsync("unlock", new() { ["pin"] = "hunter2" });
        await host.UntilAsync(static h => !h.Log.IsEmpty);

        Assert.StartsWith("pin: the secret value is not", reply.Status, StringComparison.Ordinal);
        Assert.Equal("option pin: the secret value is not a valid int; the default is used", host.Log[0].Message);
    }

    private Task<TestHost<Acting>> StartAsync(string capabilities)
    {
        // As an editor on Windows saves it.
        File.WriteAllText(_manifest, $"{{\"name\": \"acting\",\r\n\"capabilities\": {capabilities}}}\r\n", new UTF8Encoding(true));
        return TestHost.StartAsync<Acting>(setup => setup.Manifest = _manifest);
    }

    private sealed class Acting : MgrModule
    {
        [ModuleOption(Type = "size", Min = 1024)]
        public long Quota { get; private set; } = 1024;

        [ModuleOption(Secret = true)]
        public int Pin { get; private set; }

        [ModuleCommand("unlock")]
        public bool Unlock([Argument(Secret = true)] int pin) => pin == Pin;

        [ModuleCommand("top", Permission = "r")]
        public static object Top(
            [Argument(Range = "1|5")] int count, [Argument(Choices = "up|down")] string? order, [Argument(Range = "0")] int[]? osds) =>
            new { count, order, osds };

        [ModuleCommand("nan")]
        public async Task<CommandReply> SendNanAsync(CancellationToken cancellationToken) =>
            await Host.SendCommandAsync(CephTarget.Mon, new() { ["prefix"] = "osd reweight", ["weight"] = double.NaN }, cancellationToken);

        [ModuleCommand("act")]
        public async Task ActAsync(CancellationToken cancellationToken)
        {
            await Host.GetAsync("osd_map", cancellationToken);
            await Host.SendCommandAsync(CephTarget.Mon, new() { ["prefix"] = "osd set" }, cancellationToken);
            await Host.Store.SetAsync("seen/1", "yes", cancellationToken);
            await Host.Health.SetAsync([new ModuleHealthCheck("ACTED", "a flag is set") { Remedy = "Unset it." }], cancellationToken);
            await Host.ClusterLogAsync(ClusterLogLevel.Info, "acted", cancellationToken);
        }
    }
}
