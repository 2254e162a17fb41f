using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using static MgrPlatform.Plugins.Rest.Tests.RestFixture;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>Identities with several keys, expiry, and how both are stored.</summary>
public sealed class IdentityTests
{
    private const string Route = "module/quotas/routes/who";

    private const string Sample = """
        {"created":"2026-01-01T00:00:00Z","salt":"c2FsdA==","hash":"47PBxHT28nFKexBiI5izskR4oQ2j2Bv1i3QL/DcxL7E=","iterations":20000,
         "module":"quotas","path_prefix":"","read_only":false,"expires":"2027-01-01T00:00:00Z","format":2,"identity":"red",
         "scope":"module_admin"}
        """;

    private readonly ManualTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_route_sees_the_same_caller_through_a_rotation()
    {
        await using var rest = await StartAsync();
        var old = await CreateAsync(rest, "red", """{"module": "quotas"}""");
        var next = await CreateAsync(rest, "red-2", """{"module": "quotas", "identity": "red"}""");
        Assert.Equal(["red Module", "red Module"], [await old.GetStringAsync(Route, Token), await next.GetStringAsync(Route, Token)]);

        await rest.Host.CommandAsync("auth_key_delete", new JsonObject { ["key_name"] = "red" });

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(old, Route));
        Assert.Equal("red Module", await next.GetStringAsync(Route, Token));
        Assert.Equal("red", $"{JsonNode.Parse((await rest.Host.CommandAsync("auth_key_list")).Output)!["red-2"]!["identity"]}");
    }

    [Theory]
    [InlineData("""{"module": "quotas"}""", """{"identity": "red"}""", "--module")]
    [InlineData("""{"admin_of": "quotas"}""", """{"identity": "red", "read_only": true}""", "--module")]
    [InlineData("""{"read_only": true}""", """{"identity": "red"}""", "--read-only")]
    [InlineData("""{"module": "quotas", "path_prefix": "/a"}""", """{"identity": "red", "module": "quotas"}""", "--path-prefix")]
    public async Task A_further_key_cannot_omit_a_restriction_of_its_identity(string first, string second, string flag)
    {
        await using var rest = await StartAsync();
        await CreateAsync(rest, "red", first);

        var reply = await SendCreateAsync(rest, "red-2", second);

        Assert.Equal(-ErrorCode.Invalid, reply.Code);
        Assert.StartsWith($"every key of identity 'red' has {flag},", reply.Status, StringComparison.Ordinal);
        Assert.DoesNotContain(rest.Host.Store.Keys, static key => key.EndsWith("/red-2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{"expires": "1h"}""")]
    [InlineData("""{"expires": "1h", "read_only": true}""")]
    [InlineData("""{"expires": "1h", "admin_of": "quotas"}""")]
    public async Task A_key_that_is_in_use_expires(string arguments)
    {
        await using var rest = await StartAsync();
        var client = await CreateAsync(rest, "red", arguments);
        _time.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(client, Route));

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(client, Route));
        Assert.True((bool)JsonNode.Parse((await rest.Host.CommandAsync("auth_key_list")).Output)!["red"]!["expired"]!);
        using var repeated = await client.GetAsync(new Uri(Route, UriKind.Relative), TestContext.Current.CancellationToken);
        var problem = await repeated.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Contains("expired at 20", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"identity": "red", "read_only": true}""")]
    [InlineData("""{"module": "quotas", "expires": "1d"}""")]
    [InlineData("""{"expires": "1d"}""")]
    [InlineData("""{"expires": "1d", "read_only": true}""")]
    [InlineData("""{"module": "quotas", "identity": "blue"}""")]
    [InlineData("""{"admin_of": "quotas"}""")]
    public async Task Every_new_key_is_stored_in_format_2(string arguments)
    {
        await using var rest = await StartAsync();

        await CreateAsync(rest, "red", arguments);

        Assert.Equal(["keys-v2/red"], rest.Host.Store.Keys.Where(static key => key.EndsWith("/red", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("module_admin", "module_admin", "red ModuleAdmin")]
    [InlineData("module_admin", "module", "red Module")]
    [InlineData("module_admin", "cluster", "red Full")]
    [InlineData("module_admin", "owner", null)]
    [InlineData("\"format\":2", "\"format\":3", null)]
    [InlineData("\"module\":\"quotas\",", "", null)]
    [InlineData("\"red\"", "\"\"", null)]
    [InlineData("\"expires\"", "\"other\"", null)]
    public async Task A_stored_key_of_format_2_works_and_a_later_or_damaged_one_does_not(string part, string changed, string? expected)
    {
        await using var rest = await StartAsync(Sample.Replace(part, changed, StringComparison.Ordinal));

        using var response = await rest.ClientWith("old:sample").GetAsync(Route, Token);

        Assert.Equal(expected, response.StatusCode == HttpStatusCode.Unauthorized ? null : await response.Content.ReadAsStringAsync(Token));
    }

    [Theory]
    [InlineData("POST", "command/fs/status", """{"mgrp_caller": {"identity": "ada", "key": "ada"}}""")]
    [InlineData("GET", "cluster/command?prefix=fs+status&mgrp_caller=ada", "")]
    public async Task A_command_names_its_key_and_not_what_the_client_claims(string method, string path, string body)
    {
        await using var rest = await StartAsync();
        var client = await CreateAsync(rest, "bob-2", """{"identity": "bob"}""");
        async Task<string?> SendAsync()
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = new StringContent(body) };
            using var response = await client.SendAsync(request, Token);
            return rest.Host.SentCommands.Last(static sent => sent.Prefix == "fs status").Caller;
        }

        Assert.Equal("""{"identity":"bob","key":"bob-2"}""", await SendAsync());
        await rest.Host.CommandAsync("enable_auth", new JsonObject { ["val"] = "false" });
        await rest.Host.SetOptionAsync("enable_auth", "false");
        Assert.Null(await SendAsync());
    }

    [Fact]
    public async Task A_change_request_names_its_key()
    {
        await using var rest = await StartAsync();

        await rest.CompletedAsync((await rest.SendAsync("PATCH", "cluster/osd_config", """{"noscrub": true}""")).Body);

        Assert.Equal("""{"identity":"ada","key":"ada"}""", rest.Host.SentCommands.Single(static sent => sent.Prefix == "osd set").Caller);
    }

    [Fact]
    public async Task The_console_gets_a_plain_message_for_a_modules_key()
    {
        await using var rest = await StartAsync();

        using var response = await (await CreateAsync(rest, "red", """{"admin_of": "quotas"}""")).GetAsync("session", Token);

        Assert.Equal(
            "This key is only for the API of module 'quotas'. The console needs a full or a read-only key.",
            $"{JsonNode.Parse(await response.Content.ReadAsStringAsync(Token))!["detail"]}");
    }

    /// <summary>The help shows the required arguments alone, and then with each example of an optional one.</summary>
    [Fact]
    public async Task Every_example_in_the_help_creates_a_key()
    {
        await using var rest = await StartAsync();
        var help = rest.Host.Declarations["commands"]!.AsArray()
            .Single(static command => $"{command!["cmd"]}".StartsWith("auth_key_create", StringComparison.Ordinal))!["arg_help"]!;
        var examples = help.AsObject().Select(static argument => (argument.Key, Value: $"{argument.Value!["example"]}"))
            .Where(static example => example.Value.Length > 0).ToList();
        var name = examples.Single(static example => example.Key == "key_name").Value;
        Assert.True(examples.Count > 1);

        foreach (var (argument, value) in examples)
        {
            await CreateAsync(rest, name, new JsonObject { [argument] = value }.ToJsonString());
            await rest.Host.CommandAsync("auth_key_delete", new JsonObject { ["key_name"] = name });
        }
    }

    private static Task<CommandReply> SendCreateAsync(RestFixture rest, string name, string arguments)
    {
        var command = JsonNode.Parse(arguments)!.AsObject();
        command["key_name"] = name;
        return rest.Host.CommandAsync("auth_key_create", command);
    }

    private static async Task<HttpClient> CreateAsync(RestFixture rest, string name, string arguments)
    {
        var created = await SendCreateAsync(rest, name, arguments);
        Assert.True(created.IsSuccess, $"{arguments}: {created.Status}");
        return rest.ClientWith($"{name}:{created.Output}");
    }

    private Task<RestFixture> StartAsync(string? stored = null) => RestFixture.StartAsync(setup =>
    {
        setup.Time = _time;
        var otherCommands = setup.AnswerCommand!;
        setup.AnswerCommand = (target, command) => (string?)command["prefix"] == "module ls"
            ? CommandReply.Success("""[{"name": "quotas", "state": "running"}]""")
            : otherCommands(target, command);
        setup.AnswerRoute = static call =>
            new RouteCallResult(200, new Dictionary<string, string>(), Encoding.UTF8.GetBytes($"{call.Caller} {call.KeyKind}"));
        if (stored is not null)
        {
            setup.Store["keys-v2/old"] = stored;
        }
    });
}
