using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Tests.Lifecycle;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Routes;

/// <summary>The host's rules for a mounted application.</summary>
public sealed class MountTests : IAsyncLifetime
{
    private const string Root = "/api/v2/module/shop/routes";

    private const string Declarations = """
        {"routes": [{"method": "GET", "path": "/app/own"}],
         "mounts": [{"path": "/app", "max_body_bytes": 10}, {"path": "/app/admin/", "read_perm": "admin"}]}
        """;

    private readonly FakeHost _host = new();
    private ModuleAgent _rest = null!;
    private ModuleAgent _shop = null!;
    private Action<FakeRunner.Call> _handler = static call => call.Reply($$"""{"json": {{call.Parameters}}}""");
    private Action<FakeRunner.Call> _onStart = static call => call.Reply("{}");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _host.Backend.Enable("shop");
        _rest = _host.Add("rest", new() { CallRoutes = true });
        _shop = await _host.RunAsync("shop", Declarations, call => (call.Method == "await_mounts" ? _onStart : _handler)(call));
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("GET", "/app", "/app", "/")]
    [InlineData("GET", "/app/", "/app", "/")]
    [InlineData("PUT", "/%61pp/a%2Fb%2520/", "/app", "/a%2Fb%2520/")]
    [InlineData("GET", "/app//admin", "/app", "//admin")]
    [InlineData("GET", "/app/admin%2Fx", "/app", "/admin%2Fx")]
    [InlineData("GET", "/app/..#x/é \\", "/app", "/..%23x/%C3%A9%20%5C")]
    [InlineData("GET", "/app/admin/x", "/app/admin/", "/x")]
    [InlineData("POST", "/app/own", "/app", "/own")]
    [InlineData("GET", "/app/own", "/app/own", null)]
    public async Task A_request_reaches_its_route_or_else_the_longest_mount(string method, string path, string route, string? below)
    {
        var seen = Seen(await CallAsync(method, path));

        Assert.Equal((method, route, below), ($"{seen["method"]}", $"{seen["route"]}", (string?)seen["mount"]?["path"]));
    }

    [Fact]
    public async Task An_application_gets_the_query_and_the_body_as_they_were_sent()
    {
        var type = ("content-type", "text/plain; charset=latin1");

        var seen = Seen(await CallAsync("POST", "/app/x?b=%20+&a&b=2#", body: [0xE9], header: type));

        Assert.Equal($$"""{"scheme":"https","base":"{{Root}}/app","path":"/x","query":"b=%20+&a&b=2%23"}""", Plain(seen["mount"]));
        Assert.Equal("""{"content-type":"text/plain; charset=latin1","content-length":"1","host":"mgr:8002"}""", Plain(seen["headers"]));
        Assert.Equal("6Q==", $"{seen["body_base64"]}");
    }

    [Fact]
    public async Task The_names_of_a_routes_query_keep_their_case() => Assert.Equal(
        """{"Pool":["a"],"pool":["b c",""]}""", Plain(Seen(await CallAsync("GET", "/app/own?Pool=a&pool=b+c&pool"))["query"]));

    [Theory]
    [InlineData("GET", "/application", "full", Errno.NotFound)]
    [InlineData("GET", "/app%2Fx", "full", Errno.NotFound)]
    [InlineData("GET", "/app/x/../admin", "full", Errno.Invalid)]
    [InlineData("GET", "/app/x%2f%2e%2E%2fadmin", "full", Errno.Invalid)]
    [InlineData("POST", "/app/x", "read_only", Errno.AccessDenied)]
    [InlineData("GET", "/app/admin", "module", Errno.PermissionDenied)]
    [InlineData("POST", "/app/%61dmin/x", "module", Errno.PermissionDenied)]
    public async Task A_refusal_has_its_errno(string method, string path, string kind, int errno) =>
        Assert.Equal(-errno, (await Assert.ThrowsAsync<ModuleCallException>(() => CallAsync(method, path, kind))).Errno);

    [Theory]
    [InlineData("GET", "_method=DELETE", 400)]
    [InlineData("GET", "a=1&%5FMETHOD[]=put", 400)]
    [InlineData("GET", "a=1;[_method]=put", 400)]
    [InlineData("GET", "X-HTTP-Method-Override=DELETE", 400)]
    [InlineData("GET", "__METHOD_OVERRIDE__=DELETE", 400)]
    [InlineData("GET", "$httpMethod=DELETE", 400)]
    [InlineData("GET", "method=DELETE&payment_method=card&q=_method", 200)]
    [InlineData("POST", "_method=DELETE", 200)]
    public async Task A_read_cannot_override_its_method_in_the_query(string method, string query, int status) =>
        Assert.Equal(status, (int)(await CallAsync(method, "/app/x?" + query))["status"]!);

    [Fact]
    public async Task A_read_cannot_override_its_method_in_a_header_or_a_form()
    {
        Assert.Equal(400, (int)(await CallAsync("GET", "/app/x", header: ("X-Module-Method", "DELETE")))["status"]!);
        Assert.Equal(400, (int)(await CallAsync("GET", "/app/x", body: "_method=PUT"u8.ToArray()))["status"]!);
    }

    [Fact]
    public async Task A_body_above_the_mounts_limit_is_refused_with_the_name_of_that_limit()
    {
        var reply = await CallAsync("POST", "/app/x", body: new byte[11]);

        Assert.Equal(413, (int)reply["status"]!);
        Assert.Equal(
            "the body of a request to '/app' may have at most 10 bytes; for more, the module must raise max_body_bytes of this mount",
            $"{Seen(reply)["detail"]}");
    }

    [Fact]
    public async Task The_log_has_the_requested_path_without_its_query_and_one_limit_for_all_paths()
    {
        _handler = static call => call.Reply("""{"status": 1}""");

        for (var i = 0; i <= HandlerFailures.LoggedBurst; i++)
        {
            await Assert.ThrowsAsync<ModuleCallException>(() => CallAsync("GET", $"/app/{i}'\n?token=secret"));
        }

        var log = string.Join('\n', _shop.Log.Tail(100));
        Assert.Contains("the route 'GET /app/0%27%0A' failed", log, StringComparison.Ordinal);
        Assert.Contains("the route 'GET /app/{**path}' keeps failing", log, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", log, StringComparison.Ordinal);
    }

    /// <param name="expected">Null if it is not a path, so that rest refuses it.</param>
    [Theory]
    [InlineData(Root + "/app/items/1?a=%20#b", "/app/items/1?a=%20#b")]
    [InlineData("https://mgr:8002" + Root + "/app/a%2Fb", "/app/a%2Fb")]
    [InlineData(Root + "/other", "/other")]
    [InlineData("/items/1", "/app/items/1")]
    [InlineData("https://MGR:8002/items/1", "/app/items/1")]
    [InlineData("/api/v2/cluster/config", "/app/api/v2/cluster/config")]
    [InlineData(Root + "/../../other/routes/x", "/app/api/v2/module/other/routes/x")]
    [InlineData("2", "/app/items/2")]
    [InlineData("../é", "/app/%C3%A9")]
    [InlineData("?page=2", "/app/items/1?page=2")]
    [InlineData("../../../../other/routes/x", null)]
    [InlineData("https://example.com/items", null)]
    [InlineData("//example.com/items", null)]
    [InlineData("https://mgr:9000/items", null)]
    [InlineData("javascript:alert(1)", null)]
    public async Task A_redirect_and_a_link_stay_below_the_modules_routes(string url, string? expected)
    {
        var headers = new JsonObject { ["location"] = url, ["link"] = $"<{url}>; rel=next" };
        _handler = call => call.Reply($$"""{"status": 302, "headers": {{headers.ToJsonString()}}}""");

        var returned = (await CallAsync("GET", "/app/items/1?page=1"))["headers"]!;

        var location = $"{returned["location"]}";
        Assert.Equal((expected, $"<{location}>; rel=next"), (location.StartsWith('/') ? location : null, $"{returned["link"]}"));
    }

    [Fact]
    public async Task A_header_that_no_client_would_get_does_not_fail_the_response()
    {
        _handler = static call => call.Reply("""{"headers": {"set-cookie": "name=é", "etag": "\"1\""}}""");

        var headers = (await CallAsync("GET", "/app/x"))["headers"]!.AsObject();

        Assert.Equal(["etag", "content-type"], headers.Select(static header => header.Key));
    }

    [Fact]
    public async Task An_application_handles_64_requests_at_a_time_and_delays_no_other_route()
    {
        List<FakeRunner.Call> held = [];
        _handler = held.Add;
        var calls = Enumerable.Range(0, 65).Select(_ => CallAsync("GET", "/app/x")).ToList();
        Assert.Equal((64, 1), (_shop.Current!.InFlight, _shop.Current.Waiting));

        _handler = static call => call.Reply("{}");
        await CallAsync("GET", "/app/own");
        held.ForEach(static call => call.Reply("{}"));

        await Task.WhenAll(calls);
    }

    [Theory]
    [InlineData(true, "Look for its stack in 'ceph module logs shop'")]
    [InlineData(false, "The monitors cannot be reached")]
    public async Task A_short_request_has_the_deadline_of_a_command(bool hasMonitors, string advice)
    {
        _host.Backend.HasMonitorSession = hasMonitors;
        _handler = static _ => { };
        var call = Assert.ThrowsAsync<ModuleCallException>(() => CallAsync("POST", "/app/x", body: [1]));

        _host.Time.Advance(TimeSpan.FromSeconds(30));

        var error = await call;
        Assert.Equal(-Errno.TimedOut, error.Errno);
        Assert.Contains($"'POST /app/x' within 30 s; the request is still running. {advice}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task In_a_reload_even_a_read_waits_until_the_new_run_starts()
    {
        FakeRunner.Call? held = null;
        _handler = call => held = call;
        var old = (FakeRunner)_shop.Current!.Runner;
        var first = CallAsync("GET", "/app/x");
        _handler = static call => call.Reply("{}");
        Assert.Null(await _shop.ReloadAsync(Token));

        var second = CallAsync("GET", "/app/x");

        Assert.Equal(1, _shop.Gate.Held);
        held!.Reply("{}");
        await first;
        old.Kill("it has exited");
        Assert.Equal(200, (int)(await second)["status"]!);
    }

    [Fact]
    public async Task While_an_application_starts_its_requests_wait_and_other_routes_work()
    {
        var starting = await ReloadUntilStartAsync();

        var waiting = CallAsync("GET", "/app/x");
        await CallAsync("GET", "/app/own");

        Assert.Equal((1, RunPhase.Starting), (_shop.Gate.Held, _shop.Current!.Phase));
        starting.Reply("{}");
        Assert.Equal(200, (int)(await waiting)["status"]!);
    }

    [Fact]
    public async Task An_application_that_does_not_start_in_time_fails_its_module_and_gets_no_request()
    {
        await ReloadUntilStartAsync();
        var runner = (FakeRunner)_shop.Current!.Runner;
        var waiting = Assert.ThrowsAsync<ModuleCallException>(() => CallAsync("POST", "/app/x"));

        _host.Time.Advance(TimeSpan.FromSeconds(30));

        var error = await waiting.WaitAsync(TimeSpan.FromMinutes(1), Token);
        Assert.Equal(-Errno.TryAgain, error.Errno);
        Assert.Contains("its mounted application did not start within 30 s", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(runner.Calls, static call => call.Method == "route");
    }

    [Fact]
    public async Task The_time_for_a_start_can_end_while_the_host_is_still_sending_its_request()
    {
        _onStart = _ => _host.Time.Advance(TimeSpan.FromSeconds(30));
        var old = (FakeRunner)_shop.Current!.Runner;
        Assert.Null(await _shop.ReloadAsync(Token));

        old.Kill("it has exited");

        await Eventually.SeeAsync(
            () => _shop.Snapshot.Reason, static reason => reason.Contains("did not start within 30 s", StringComparison.Ordinal),
            "the module has failed", Token);
    }

    [Fact]
    public async Task Only_a_change_is_audited()
    {
        await CallAsync("GET", "/app/x");
        await CallAsync("DELETE", "/app/x/1");

        Assert.Equal(
            [$"rest: key 'ops' sends 'DELETE {Root}/app/x/1'"],
            _host.Backend.ClusterLog.Where(static line => line.Channel == "audit").Select(static line => line.Message));
    }

    [Theory]
    [InlineData("""{"path": "app"}""", "write it like /app")]
    [InlineData("""{"path": "/app/{id}"}""", "write it like /app")]
    [InlineData("""{"path": "/app", "openapi": "openapi.json"}""", "write it like /openapi.json")]
    [InlineData("""{"path": "/app"}, {"path": "/app/"}""", "declared twice")]
    [InlineData("""{"path": "/", "read_perm": "admin", "write_perm": "rw"}""", "cannot be 'rw'")]
    [InlineData("""{"path": "/", "unknown_properties": {"perm": "admin"}, "valid_properties": ["readPerm"]}""", "'perm'; use readPerm")]
    public void A_bad_declaration_fails_the_load(string mounts, string problem) => Assert.Contains(
        problem,
        Assert.Throws<FormatException>(() => FakeHost.Declare(JsonElement.Parse($$"""{"mounts": [{{mounts}}]}"""))).Message,
        StringComparison.Ordinal);

    private static JsonNode Seen(JsonNode reply) =>
        JsonNode.Parse(Encoding.UTF8.GetString(Convert.FromBase64String($"{reply["body_base64"]}")))!;

    private static string Plain(JsonNode? json) =>
        json!.ToJsonString(new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    /// <returns>The new run's request <c>await_mounts</c>.</returns>
    private async Task<FakeRunner.Call> ReloadUntilStartAsync()
    {
        TaskCompletionSource<FakeRunner.Call> starting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _onStart = call => starting.TrySetResult(call);
        var old = (FakeRunner)_shop.Current!.Runner;
        Assert.Null(await _shop.ReloadAsync(Token));
        old.Kill("it has exited");
        return await starting.Task.WaitAsync(TimeSpan.FromMinutes(1), Token);
    }

    private Task<JsonNode> CallAsync(
        string method, string url, string kind = "full", byte[]? body = null, (string Name, string Value)? header = null)
    {
        var parts = url.Split('?', 2);
        var parameters = new JsonObject
        {
            ["module"] = "shop", ["method"] = method, ["path"] = parts[0], ["query_text"] = parts.ElementAtOrDefault(1) ?? "",
            ["origin"] = "https://mgr:8002", ["key_kind"] = kind, ["may_write"] = kind != "read_only", ["caller"] = "ops",
            ["audit_name"] = "key 'ops'", ["body_base64"] = Convert.ToBase64String(body ?? []),
            ["headers"] = header is var (name, value) ? new JsonObject { [name] = value } : [],
        };
        return _host.CallAsync(_rest, "call_route", parameters.ToJsonString());
    }
}
