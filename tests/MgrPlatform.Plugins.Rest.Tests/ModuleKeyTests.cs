using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using Microsoft.AspNetCore.Http;
using static MgrPlatform.Plugins.Rest.Tests.RestFixture;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>Keys for one module.</summary>
public sealed class ModuleKeyTests
{
    private const string Root = "/api/v2/module/quotas/routes";
    private const string Document = "/api/v2/module/quotas/openapi.json";

    private const string Features = """
        {"quotas": {"routes": [{"method": "GET", "path": "/teams/{team}", "perm": "r"}, {"method": "GET", "path": "/all", "perm": "r"},
                               {"method": "POST", "path": "/teams/{team}/write", "perm": "rw"},
                               {"method": "POST", "path": "/teams/{team}/approve", "perm": "admin"}]},
         "rest": {"cli": "mgrp ceph --dir /private"},
         "quotas2": {"routes": [{"method": "GET", "path": "/other", "perm": "r"}]}}
        """;

    private readonly ConcurrentQueue<RouteCall> _calls = new();
    private readonly ManualTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private Func<CommandReply> _listModules = static () => CommandReply.Success("""[{"name": "quotas", "state": "running"}]""");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Encoded_and_dotted_paths_leave_neither_the_module_nor_the_prefix()
    {
        await using var rest = await StartAsync();
        var token = await CreateAsync(rest, "red", new() { ["path_prefix"] = "/teams/red/" });
        string[] denied =
        [
            Root, $"{Root}/all", $"{Root}/teams", $"{Root}/teams/redder", $"{Root}/teams/RED", $"{Root}/teams/red%2Fx",
            $"{Root}//teams/red", $"{Root}/teams%2Fred", $"{Root}/teams/%2572ed", $"{Root}/teams/blue?/teams/red", $"{Root}x/teams/red",
            $"{Root}/teams/red/../blue", $"{Root}/teams/red/%2e%2E/blue", $"{Root}/teams/red/..%2Fblue", $@"{Root}/teams/red/..\blue",
            $"{Root}/teams/red/../../../log", $"{Root}/teams/red/../../../../../cluster/osd", $"{Root}/teams/red/.",
            "/api/v2/module/quotas2/routes/teams/red", "/api/v2/module/quotas%2F..%2Fquotas2/routes/teams/red",
            "/api/v2/module/quotas/../quotas2/routes/teams/red", $"{Document}/../log", $"/{Root}/teams/red",
            $"http://localhost{Root}/teams/blue", $"http://localhost{Root}/teams/red/../blue",
            $@"http://localhost{Root}/teams/red/..\..\..\..\..\osd",
        ];

        foreach (var path in denied)
        {
            Assert.Equal((path, 403), (path, await SendRawAsync(rest, token, "GET", path)));
        }

        // Kestrel itself refuses an absolute target with a fragment.
        foreach (var path in (string[])[$"{Root}/teams/red/..#", $"#{Root}/teams/red"])
        {
            Assert.Equal((path, 400), (path, await SendRawAsync(rest, token, "GET", $"http://localhost{path}")));
        }

        Assert.Empty(_calls);
        foreach (var path in (string[])["/teams/red", "/teams/red/", "/teams/%72ed/x?a=../b"])
        {
            Assert.Equal((path, 200), (path, await SendRawAsync(rest, token, "GET", Root + path)));
            Assert.Equal((path, 200), (path, await SendRawAsync(rest, token, "GET", $"http://localhost{Root}{path}")));
        }
    }

    [Theory]
    [InlineData(false, 200)]
    [InlineData(true, 403)]
    public async Task The_key_writes_unless_it_is_read_only_and_is_audited(bool isReadOnly, int expected)
    {
        await using var rest = await StartAsync();
        var token = await CreateAsync(rest, "red", new() { ["read_only"] = isReadOnly });

        Assert.Equal(expected, await SendRawAsync(rest, token, "POST", $"{Root}/teams/red/write"));
        Assert.Equal("key 'red'", Assert.Single(_calls).AuditName);
        Assert.Equal(!isReadOnly, _calls.Any(static call => call.MayWrite));
    }

    [Theory]
    [InlineData("{}", "/teams/{team} /all /teams/{team}/write")]
    [InlineData("""{"read_only": true}""", "/teams/{team} /all")]
    [InlineData("""{"path_prefix": "/teams/red"}""", "/teams/{team} /teams/{team}/write")]
    [InlineData("""{"admin_of": "quotas"}""", "/teams/{team} /all /teams/{team}/write /teams/{team}/approve")]
    public async Task The_OpenAPI_document_has_the_routes_that_the_key_can_call(string arguments, string expected)
    {
        await using var rest = await StartAsync();
        var client = rest.ClientWith(await CreateAsync(rest, "red", JsonNode.Parse(arguments)!.AsObject()));

        var paths = JsonNode.Parse(await client.GetStringAsync(Document, Token))!["paths"]!.AsObject();

        Assert.Equal(expected.Split(' ').Select(static path => Root + path), paths.Select(static path => path.Key));
    }

    [Fact]
    public async Task The_key_stops_working_when_it_expires_or_is_deleted()
    {
        await using var rest = await StartAsync();
        var red = rest.ClientWith(await CreateAsync(rest, "red", new() { ["expires"] = "2s" }));
        var blue = rest.ClientWith(await CreateAsync(rest, "blue"));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(red, $"{Root}/all"));

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(red, $"{Root}/all"));
        var listed = JsonNode.Parse((await rest.Host.CommandAsync("auth_key_list")).Output)!["red"]!;
        Assert.Equal(("quotas", "2026-01-01T00:00:02Z", true), ($"{listed["module"]}", $"{listed["expires"]}", (bool)listed["expired"]!));

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(blue, $"{Root}/all"));
        await rest.Host.CommandAsync("auth_key_delete", new JsonObject { ["key_name"] = "blue" });
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(blue, $"{Root}/all"));
    }

    [Fact]
    public async Task The_advice_for_an_expired_key_does_not_lead_to_a_full_key()
    {
        await using var rest = await StartAsync();
        var red = rest.ClientWith(await CreateAsync(rest, "red", new() { ["expires"] = "1s", ["path_prefix"] = "/teams/red" }));
        _time.Advance(TimeSpan.FromSeconds(1));

        using var refused = await red.GetAsync(new Uri($"{Root}/teams/red", UriKind.Relative), Token);
        var exists = await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "red" });

        Assert.Matches("auth_key_create NAME --module quotas\"", await refused.Content.ReadAsStringAsync(Token));
        Assert.Matches("create NEW_NAME --identity red --module quotas --path-prefix /teams/red' and a new --expires,", exists.Status);
    }

    [Theory]
    [InlineData("""{"module": ""}""")]
    [InlineData("""{"module": "quotas", "path_prefix": "/api/v2/module/quotas/routes/teams"}""")]
    [InlineData("""{"module": "a/b"}""")]
    [InlineData("""{"read_only": true, "module": "true"}""")]
    [InlineData("""{"path_prefix": "/a"}""")]
    [InlineData("""{"expires": "1y"}""")]
    [InlineData("""{"identity": ""}""")]
    [InlineData("""{"identity": "a b"}""")]
    [InlineData("""{"admin_of": "missing"}""")]
    [InlineData("""{"admin_of": "quotas", "read_only": true}""")]
    [InlineData("""{"admin_of": "quotas", "module": "quotas"}""")]
    [InlineData("""{"module": "quotas", "path_prefix": ""}""")]
    [InlineData("""{"module": "quotas", "path_prefix": "a"}""")]
    [InlineData("""{"module": "quotas", "path_prefix": "/a/../b"}""")]
    [InlineData("""{"module": "quotas", "expires": "0s"}""")]
    [InlineData("""{"module": "quotas", "expires": "90"}""")]
    [InlineData("""{"module": "quotas", "expires": "999999999d"}""")]
    public async Task An_invalid_restriction_creates_no_key(string arguments)
    {
        await using var rest = await StartAsync();
        var command = JsonNode.Parse(arguments)!.AsObject();
        command["key_name"] = "red";

        Assert.Equal(-ErrorCode.Invalid, (await rest.Host.CommandAsync("auth_key_create", command)).Code);
        Assert.DoesNotContain(rest.Host.Store.Keys, static key => key.EndsWith("/red", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_mistyped_flag_is_not_taken_for_a_module()
    {
        await using var rest = await StartAsync();

        var reply = await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "red", ["module"] = "readonly" });

        Assert.Equal(-ErrorCode.Invalid, reply.Code);
        Assert.Matches("no module 'readonly'.*'ceph module ls'.*--read-only", reply.Status);
        Assert.DoesNotContain(rest.Host.Store.Keys, static key => key.EndsWith("/red", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("disabled")]
    [InlineData("failed")]
    public async Task A_module_that_does_not_run_gets_a_key(string state)
    {
        _listModules = () => CommandReply.Success($$"""[{"name": "idle", "state": "{{state}}"}]""");
        await using var rest = await StartAsync();

        await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "red", ["module"] = "idle" });

        Assert.Contains("keys-v2/red", rest.Host.Store.Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_the_list_of_modules_only_a_key_for_one_module_is_refused(bool hostCallFails)
    {
        _listModules = () => hostCallFails
            ? throw new ModuleCallException(-ErrorCode.TimedOut, "too slow")
            : CommandReply.Failure(ErrorCode.TimedOut, "too slow");
        await using var rest = await StartAsync();

        var reply = await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "red", ["module"] = "quotas" });

        Assert.Equal(-ErrorCode.InputOutput, reply.Code);
        Assert.Matches("no key was created.*list of modules.*too slow", reply.Status);
        Assert.DoesNotContain(rest.Host.Store.Keys, static key => key.EndsWith("/red", StringComparison.Ordinal));
        Assert.True((await rest.Host.CommandAsync("auth_key_create", new JsonObject { ["key_name"] = "red" })).IsSuccess);
    }

    [Theory]
    [InlineData("\"format\":1", "\"format\":1", HttpStatusCode.OK)]
    [InlineData("\"format\":1", "\"format\":2", HttpStatusCode.Unauthorized)]
    [InlineData("\"module\":\"quotas\",", "", HttpStatusCode.Unauthorized)]
    [InlineData("\"/teams\"", "null", HttpStatusCode.Unauthorized)]
    [InlineData("2027-01-01T00:00:00Z", "soon", HttpStatusCode.Unauthorized)]
    public async Task A_stored_key_of_format_1_works_and_a_later_or_damaged_one_does_not(string part, string changed, HttpStatusCode status)
    {
        const string Sample = """
            {"created":"2026-01-01T00:00:00Z","salt":"c2FsdA==","hash":"47PBxHT28nFKexBiI5izskR4oQ2j2Bv1i3QL/DcxL7E=","iterations":20000,
             "module":"quotas","path_prefix":"/teams","read_only":false,"expires":"2027-01-01T00:00:00Z","format":1}
            """;
        await using var rest = await StartAsync(stored: Sample.Replace(part, changed, StringComparison.Ordinal));

        Assert.Equal(status, await StatusAsync(rest.ClientWith("old:sample"), $"{Root}/teams/red"));
    }

    [Theory]
    [InlineData(ErrorCode.PermissionDenied, "run: mgrp ceph --dir /private module mode rest act", "--dir DIR module mode rest act")]
    [InlineData(ErrorCode.InputOutput, "private", "--dir DIR module logs quotas")]
    [InlineData(ErrorCode.TryAgain, "it has failed: private", "is not running")]
    public async Task An_error_reveals_neither_an_exception_nor_the_sidecars_directory(int errno, string message, string expected)
    {
        await using var rest = await StartAsync(failure: new ModuleCallException(-errno, message));

        using var response = await rest.ClientWith(await CreateAsync(rest, "red")).GetAsync($"{Root}/all", Token);

        var text = await response.Content.ReadAsStringAsync(Token);
        Assert.Contains(expected, text, StringComparison.Ordinal);
        Assert.DoesNotContain("private", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flood_gets_429_and_other_keys_do_not()
    {
        await using var rest = await StartAsync();
        var red = rest.ClientWith(await CreateAsync(rest, "red"));
        var blue = rest.ClientWith(await CreateAsync(rest, "blue"));
        var began = Stopwatch.GetTimestamp();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        limit.CancelAfter(TimeSpan.FromSeconds(30));
        async Task<HttpResponseMessage> UntilAsync(HttpStatusCode status)
        {
            HttpResponseMessage response;
            while ((response = await red.GetAsync($"{Root}/all", limit.Token)).StatusCode != status)
            {
                response.Dispose();
            }

            return response;
        }

        using var refused = await UntilAsync(HttpStatusCode.TooManyRequests);

        Assert.Equal(TimeSpan.FromSeconds(1), refused.Headers.RetryAfter?.Delta);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(blue, $"{Root}/all"));
        using var admitted = await UntilAsync(HttpStatusCode.OK);

        // The framework's limiter reads the real clock.
        var refilled = Stopwatch.GetElapsedTime(began).TotalSeconds * KeyThrottle.PerSecond;
        Assert.InRange(_calls.Count(static call => call.Caller == "red"), KeyThrottle.Burst + 1, KeyThrottle.Burst + refilled + 1);
    }

    [Fact]
    public async Task Slow_requests_of_one_key_are_limited_and_reach_the_module_two_at_a_time()
    {
        var throttle = new KeyThrottle();
        var handlers = new TaskCompletionSource<int>();
        var started = 0;
        List<Task> calls = [];
        for (var i = 0; i < KeyThrottle.MaxInProgress; i++)
        {
            throttle.Admit(new DefaultHttpContext());
            calls.Add(HandleAsync());
        }

        Assert.Equal(429, Assert.Throws<ProblemException>(() => throttle.Admit(new DefaultHttpContext())).Status);
        Assert.Equal(2, started);
        handlers.SetResult(0);
        await Task.WhenAll(calls);
        Assert.Equal(KeyThrottle.MaxInProgress, started);

        async Task HandleAsync()
        {
            using var turn = throttle.CreateTurn();
            await turn.TakeAsync(Token);
            Interlocked.Increment(ref started);
            await handlers.Task;
        }
    }

    private static async Task<string> CreateAsync(RestFixture rest, string name, JsonObject? arguments = null)
    {
        arguments ??= [];
        arguments["key_name"] = name;
        arguments["module"] = arguments.ContainsKey("admin_of") ? null : "quotas";
        return $"{name}:{(await rest.Host.CommandAsync("auth_key_create", arguments)).Output}";
    }

    /// <summary>HttpClient would resolve dot segments and change escapes before it sends the path.</summary>
    private static async Task<int> SendRawAsync(RestFixture rest, string token, string method, string path)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, rest.Client.BaseAddress!.Port, Token);
        var head = $"{method} {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {token}\r\nContent-Length: 0\r\n\r\n";
        await client.Client.SendAsync(Encoding.ASCII.GetBytes(head), Token);
        using var reader = new StreamReader(client.GetStream());
        return int.Parse((await reader.ReadLineAsync(Token))!.Split(' ')[1], CultureInfo.InvariantCulture);
    }

    private Task<RestFixture> StartAsync(string? stored = null, Exception? failure = null) => RestFixture.StartAsync(setup =>
    {
        setup.Time = _time;
        setup.Documents["module_features"] = Features;
        var otherCommands = setup.AnswerCommand!;
        setup.AnswerCommand = (target, command) =>
            (string?)command["prefix"] == "module ls" ? _listModules() : otherCommands(target, command);
        if (stored is not null)
        {
            setup.Store["module-keys/old"] = stored;
        }

        setup.AnswerRoute = call =>
        {
            _calls.Enqueue(call);
            if (failure is not null)
            {
                throw failure;
            }

            return call.Method == "POST" && !call.MayWrite
                ? throw new ModuleCallException(-ErrorCode.AccessDenied, "needs write permission")
                : new RouteCallResult(200, new Dictionary<string, string>(), []);
        };
    });
}
