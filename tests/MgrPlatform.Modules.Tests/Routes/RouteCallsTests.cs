using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Tests.Lifecycle;
using MgrPlatform.Modules.Tests.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Routes;

public sealed class RouteCallsTests : IAsyncLifetime
{
    private const string Declarations = """
        {"routes": [{"method": "GET", "path": "/osds/{id}"}, {"method": "GET", "path": "/osds/down"}, {"method": "GET", "path": "/"},
                    {"method": "DELETE", "path": "/osds/{id}"}, {"method": "GET", "path": "/admin", "perm": "admin"},
                    {"method": "GET", "path": "/misspelled", "unknown_properties": {"permission": "admin"}, "valid_properties": ["perm"]}]}
        """;

    private readonly FakeHost _host = new();
    private ModuleAgent _rest = null!;
    private ModuleAgent _flaps = null!;
    private Action<FakeRunner.Call> _handler = static call => call.Reply($$"""{"json": {{call.Parameters}}}""");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _host.Backend.Enable("flaps", "idle");
        _host.Add("idle");
        _rest = _host.Add("rest", new() { CallRoutes = true });
        _flaps = await _host.RunAsync("flaps", Declarations, call => _handler(call));
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("GET", "/osds/down", "/osds/down", "{}")]
    [InlineData("HEAD", "/osds/3/", "/osds/{id}", """{"id":"3"}""")]
    [InlineData("GET", "/osds/a%2Fb%2520", "/osds/{id}", """{"id":"a/b%20"}""")]
    [InlineData("DELETE", "/osds/down", "/osds/{id}", """{"id":"down"}""")]
    [InlineData("GET", "", "/", "{}")]
    public async Task A_request_reaches_its_route_without_the_callers_credentials(string method, string path, string route, string values)
    {
        var reply = await CallAsync(method, path);

        var seen = JsonNode.Parse(Body(reply))!;
        Assert.Equal((route, values), ($"{seen["route"]}", seen["params"]!.ToJsonString()));
        Assert.Equal("""{"accept":"a"}""", seen["headers"]!.ToJsonString());
        Assert.Equal((200, "application/json"), ((int)reply["status"]!, $"{reply["headers"]!["content-type"]}"));
    }

    [Theory]
    [InlineData("nobody", "GET", "/", Errno.NotFound)]
    [InlineData("flaps", "GET", "/osds//", Errno.NotFound)]
    [InlineData("flaps", "PUT", "/osds/1", Errno.NotSupported)]
    [InlineData("flaps", "DELETE", "/osds/1", Errno.AccessDenied)]
    [InlineData("idle", "GET", "/", Errno.TryAgain)]
    public async Task A_refusal_has_its_errno(string module, string method, string path, int errno) =>
        Assert.Equal(-errno, (await RefusalAsync(() => CallAsync(method, path, module, mayWrite: false))).Errno);

    [Theory]
    [InlineData("/admin", "module", true, Errno.PermissionDenied)]
    [InlineData("/admin", "read_only", true, Errno.PermissionDenied)]
    [InlineData("/admin", null, true, Errno.PermissionDenied)]
    [InlineData("/admin", "full", false, Errno.AccessDenied)]
    [InlineData("/misspelled", "module", true, Errno.PermissionDenied)]
    [InlineData("/", "root", true, Errno.Invalid)]
    public async Task A_route_for_administrators_refuses_other_keys(string path, string? keyKind, bool mayWrite, int errno) =>
        Assert.Equal(-errno, (await RefusalAsync(() => CallAsync("GET", path, mayWrite: mayWrite, keyKind: keyKind))).Errno);

    [Theory]
    [InlineData("/admin", "full")]
    [InlineData("/admin", "module_admin")]
    [InlineData("/", "module")]
    [InlineData("/", null)]
    public async Task A_handler_gets_the_kind_of_key(string path, string? keyKind) =>
        Assert.Equal(keyKind, (string?)JsonNode.Parse(Body(await CallAsync("GET", path, keyKind: keyKind)))!["key_kind"]);

    [Fact]
    public async Task The_sender_needs_the_capability_and_cannot_write_in_observe_mode()
    {
        await _host.Backend.SetStoreAsync(ModuleModes.Prefix + "rest", ModuleModes.Observe, Token);

        await CallAsync("GET", "/");
        Assert.Equal(-Errno.PermissionDenied, (await RefusalAsync(() => CallAsync("DELETE", "/osds/1"))).Errno);
        var denied = await RefusalAsync(() => _host.CallAsync(_flaps, "call_route", "{}"));
        Assert.Contains("\"call_routes\": true", denied.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(10, 0)]
    [InlineData(0, 2 * ActionRing.Capacity)]
    public async Task A_request_fails_if_its_changes_were_held_back(int earlierRequests, int laterActions)
    {
        for (var i = 0; i < earlierRequests; i++)
        {
            _ = _host.Get<ActionTriggers>().Begin("flaps", "route", "GET /events", $" by team{i}");
        }

        _handler = call =>
        {
            var trigger = _host.Get<ActionTriggers>().Describe(_flaps, _flaps.Current!.Number, JsonElement.Parse("{}"));
            _host.Get<ActionLog>().Add("flaps", trigger, "osd out", ModuleAction.Observed);
            for (var i = 0; i < laterActions; i++)
            {
                _host.Get<ActionLog>().Add("flaps", "serve", "osd set", ModuleAction.Observed);
            }

            call.Reply("{}");
        };

        var error = await RefusalAsync(() => CallAsync("DELETE", "/osds/1"));

        Assert.EndsWith("run: ceph module mode flaps act", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("route 'DELETE /osds/{id}' by ops", Errno.PermissionDenied)]
    [InlineData("serve", Errno.InputOutput)]
    public async Task A_handler_that_throws_reports_observe_mode_if_its_own_change_was_held_back(string trigger, int errno)
    {
        _handler = call =>
        {
            _host.Get<ActionLog>().Add("flaps", trigger, "osd set", ModuleAction.Observed);
            call.Fail(new ModuleCallException(-Errno.Invalid, "private", "a stack trace"));
        };

        var error = await RefusalAsync(() => CallAsync("DELETE", "/osds/1"));

        Assert.Equal(-errno, error.Errno);
        Assert.DoesNotContain("private", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "a stack trace")]
    [InlineData("""{"status": 101}""", "from 200 to 599")]
    [InlineData("""{"headers": {"a": "b\r\nset-cookie: c"}}""", "the header 'a' is invalid")]
    [InlineData("""{"body_base64": "?"}""", "not base64")]
    public async Task The_details_of_a_failure_go_only_to_the_modules_log(string? response, string logged)
    {
        _handler = response is null
            ? static call => call.Fail(new ModuleCallException(-Errno.NotFound, "private", "a stack trace"))
            : call => call.Reply(response);

        var error = await RefusalAsync(() => CallAsync("GET", "/"));

        Assert.Equal((-Errno.InputOutput, null), (error.Errno, error.Traceback));
        Assert.Equal("the route 'GET /' of module 'flaps' failed; see 'ceph module logs flaps'", error.Message);
        Assert.Contains(_flaps.Log.Tail(9), line => line.Text.Contains(logged, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_request_that_passes_its_deadline_times_out()
    {
        _handler = static _ => { };
        var call = RefusalAsync(() => CallAsync("GET", "/"));

        _host.Time.Advance(TimeSpan.FromSeconds(30));

        Assert.Equal(-Errno.TimedOut, (await call).Errno);
    }

    [Fact]
    public async Task In_a_reload_the_old_run_finishes_its_request_and_the_new_one_takes_the_next()
    {
        FakeRunner.Call? held = null;
        _handler = call => held = call;
        var old = (FakeRunner)_flaps.Current!.Runner;
        var first = CallAsync("GET", "/");
        _handler = static call => call.Reply("""{"body": "new"}""");

        Assert.Null(await _flaps.ReloadAsync(Token));
        Assert.Equal("new", Body(await CallAsync("GET", "/")));
        Assert.DoesNotContain(old.Calls, static call => call.Method == "shutdown");
        held!.Reply("""{"body": "old"}""");

        Assert.Equal("old", Body(await first));
        old.Kill("it has exited");
    }

    [Theory]
    [InlineData("""{"method": "GET", "path": "osds"}""", "write it like /osds/{id}")]
    [InlineData("""{"method": "GET", "path": "/a/../b"}""", "write it like /osds/{id}")]
    [InlineData("""{"method": "TRACE", "path": "/"}""", "use GET, POST")]
    [InlineData("""{"method": "GET", "path": "/{a}/{a}"}""", "the parameter '{a}' is declared twice")]
    [InlineData("""{"method": "GET", "path": "/{a}"}, {"method": "GET", "path": "/{b}/"}""", "'GET /{}' is declared twice")]
    public void A_bad_declaration_fails_the_load(string routes, string problem) => Assert.Contains(
        problem,
        Assert.Throws<FormatException>(() => FakeHost.Declare(JsonElement.Parse($$"""{"routes": [{{routes}}]}"""))).Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task Only_a_permitted_request_to_a_route_that_writes_is_audited_before_its_handler_runs()
    {
        await CallAsync("GET", "/osds/1");
        await RefusalAsync(() => CallAsync("DELETE", "/osds/1", mayWrite: false));
        await RefusalAsync(() => CallAsync("PUT", "/osds/1"));
        string[] seen = [];
        _handler = call =>
        {
            seen = [.. _host.Backend.ClusterLog.Where(static line => line.Channel == "audit").Select(static line => line.Message)];
            call.Reply("{}");
        };

        await CallAsync("DELETE", "/osds/1");

        Assert.Equal(["rest: key 'ops' sends 'DELETE /api/v2/module/flaps/routes/osds/1'"], seen);
    }

    [Theory]
    [InlineData("++//QQ==")]
    [InlineData(@"\u002B+\//QQ==")]
    public async Task A_binary_body_arrives_whole_with_or_without_escapes(string encoded)
    {
        _handler = call => call.Reply($$"""{"body_base64": "{{encoded}}"}""");

        Assert.Equal("++//QQ==", $"{(await CallAsync("GET", "/"))["body_base64"]}");
    }

    private static string Body(JsonNode reply) => Encoding.UTF8.GetString(Convert.FromBase64String($"{reply["body_base64"]}"));

    private static Task<ModuleCallException> RefusalAsync(Func<Task> call) => Assert.ThrowsAsync<ModuleCallException>(call);

    private Task<JsonNode> CallAsync(string method, string path, string module = "flaps", bool mayWrite = true, string? keyKind = null)
    {
        var parameters = new JsonObject
        {
            ["module"] = module, ["method"] = method, ["path"] = path, ["may_write"] = mayWrite, ["caller"] = "ops",
            ["audit_name"] = "key 'ops'",
            ["headers"] = new JsonObject { ["Accept"] = "a", ["Authorization"] = "Bearer b", ["cookie"] = "c" },
        };
        if (keyKind is not null)
        {
            parameters["key_kind"] = keyKind;
        }

        return _host.CallAsync(_rest, "call_route", parameters.ToJsonString());
    }
}
