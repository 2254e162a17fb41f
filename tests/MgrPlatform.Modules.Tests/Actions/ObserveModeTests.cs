using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Tests.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class ObserveModeTests : IAsyncDisposable
{
    private static readonly PluginCapabilities All = PluginCapabilities.Unrestricted with { Rados = false };

    private static readonly PluginCapabilities Gateway = new() { CallRoutes = true, Commands = ["*"], Remote = ["*"], Options = ["*"] };

    private readonly FakeHost _host = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("mon", "", "osd dump", false)]
    [InlineData("mon", "", "auth get", false)]
    [InlineData("mon", "", "pg dump", false)]
    [InlineData("mgr", "", "module ls", false)]
    [InlineData("osd", "1", "perf dump", false)]
    [InlineData("osd", "1", "query", false)]
    [InlineData("osd", "1", "list_unfound", false)]
    [InlineData("osd", "1", "dump_scrub_reservations", false)]
    [InlineData("osd", "1", "mark_unfound_lost", true)]
    [InlineData("mon", "", "orch ps", false)]
    [InlineData("mon", "", "orch upgrade status", false)]
    [InlineData("mon", "", "fs subvolume snapshot info", false)]
    [InlineData("mon", "", "balancer execute", true)]
    [InlineData("mon", "", "other look", false)]
    [InlineData("mgr", "", "other look", false)]
    [InlineData("mon", "", "osd set", true)]
    [InlineData("mon", "", "health mute", true)]
    [InlineData("mgr", "", "pg repair", true)]
    [InlineData("mgr", "", "module mode", true)]
    [InlineData("mgr", "", "other change", true)]
    [InlineData("mon", "a", "config set", true)]
    [InlineData("osd", "1", "compact", true)]
    [InlineData("mds", "a", "session evict", true)]
    public async Task Only_commands_known_to_be_read_only_are_sent(string target, string id, string prefix, bool isChange)
    {
        await _host.RunAsync("other", Declare(("other look", "r"), ("other change", "rw")), static call =>
            call.Reply("""{"retval": 0, "stdout": "from the module", "stderr": ""}"""));
        var agent = await ObserveAsync(Declare(("watched look", "r")));
        _host.Backend.Reply = static (_, _) => CommandResult.Success("from the cluster");

        var reply = await SendAsync(agent, SampleCommand.Of(new(target, id), prefix), target, id);

        Assert.Equal((0, isChange, ""), ((int)reply["retval"]!, (string?)reply["stdout"] == "", (string?)reply["stderr"]));
        Assert.Equal(isChange || target == "mgr" || prefix == "other look" ? 0 : 1, _host.Backend.Sent.Count);
        Assert.Equal(isChange ? [ModuleAction.Observed] : [], Actions().Select(static action => action.Result));
        Assert.Empty(_host.Backend.ClusterLog);
    }

    [Theory]
    [InlineData("mon", "a", "log")]
    [InlineData("mon", "", "osd  dump")]
    [InlineData("mon", "", "a command of a later release")]
    [InlineData("osd", "1", "osd dump")]
    [InlineData("mon", "", "watched look")]
    public async Task An_unclassified_command_fails_until_the_module_acts(string target, string id, string prefix)
    {
        var agent = await ObserveAsync(Declare(("watched look", "r")));
        var command = $$"""{"prefix": "{{prefix}}"}""";

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => SendAsync(agent, command, target, id));

        Assert.EndsWith("only reads; to allow changes, run: ceph module mode watched act", error.Message, StringComparison.Ordinal);
        Assert.Empty(_host.Backend.Sent);
        await _host.Get<ModuleModes>().ActAsync("watched", Token);
        await SendAsync(agent, command, target, id);
        Assert.Single(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("\"query\"", true)]
    [InlineData("\"list_unfound\"", true)]
    [InlineData("\"mark_unfound_lost\"", false)]
    [InlineData("[\"query\"]", false)]
    public async Task The_prefix_pg_is_sent_only_with_a_subcommand_that_reads(string subcommand, bool isSent)
    {
        var agent = await ObserveAsync(Declare(("watched look", "r")));

        await SendAsync(agent, $$"""{"prefix": "pg", "pgid": "1.0", "cmd": {{subcommand}}}""", "osd", "1");

        Assert.Equal(isSent ? 1 : 0, _host.Backend.Sent.Count);
    }

    [Theory]
    [InlineData("send_command", """{"cmd": {"prefix": "osd set", "key": "noout"}}""")]
    [InlineData("set_module_option", """{"module": "other", "name": "active", "value": "true"}""")]
    [InlineData("remote", """{"module": "other", "method": "wipe"}""")]
    public async Task A_change_of_an_observed_gateway_fails_and_names_the_command_that_allows_it(string method, string parameters)
    {
        await _host.RunAsync("other", "{}", static _ => { });
        var gateway = _host.Add("watched", Gateway);
        await _host.Get<ModuleModes>().ObserveAsync(gateway.Plugin!, Token);

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => _host.CallAsync(gateway, method, parameters));

        Assert.Equal(-Errno.PermissionDenied, error.Errno);
        Assert.EndsWith("run: ceph module mode watched act", error.Message, StringComparison.Ordinal);
        Assert.Equal(ModuleAction.Observed, Assert.Single(Actions()).Result);
        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("command 'watched change' by mgr.x.rest", true)]
    [InlineData("serve", false)]
    [InlineData("route 'GET /a' by ops or route 'GE...", false)]
    public async Task A_gateway_command_fails_if_the_target_module_had_a_change_held_back(string trigger, bool fails)
    {
        await _host.RunAsync("watched", Declare(("watched change", "rw")), call =>
        {
            _host.Get<ActionLog>().Add("watched", trigger, "osd set", ModuleAction.Observed);
            call.Reply("""{"retval": 0, "stdout": "", "stderr": ""}""");
        });

        var error = await Record.ExceptionAsync(() => SendAsync(_host.Add("rest", Gateway), """{"prefix": "watched change"}""", "mgr"));

        const string Refusal = "module 'watched' is in observe mode, so its changes were recorded and not sent; "
            + "to allow changes, run: ceph module mode watched act";
        Assert.Equal(fails ? Refusal : null, error?.Message);
    }

    [Fact]
    public async Task In_act_mode_a_change_is_sent_recorded_with_its_result_and_audited_with_the_modules_name()
    {
        var agent = await ObserveAsync();
        await _host.Get<ModuleModes>().ActAsync("watched", Token);
        _host.Backend.Reply = static (_, command) =>
            (string?)command["key"] == "noout" ? CommandResult.Done : CommandResult.Failure(Errno.Invalid, "no such\nflag");

        await SendAsync(agent, """{"prefix": "osd set", "key": "noout", "format": "json"}""");
        await SendAsync(agent, """{"prefix": "osd set", "key": "nonsense"}""");

        var now = _host.Time.GetUtcNow();
        Assert.Equal(
            [
                new ModuleAction(1, now, "serve", "osd set key=noout", "ok", 0, ""),
                new ModuleAction(2, now, "serve", "osd set key=nonsense", "failed", -22, "no such flag"),
            ],
            Actions());
        Assert.Equal(
            new("audit", "info", "entity='mgr.x' module='watched' trigger=[serve] cmd=[osd set key=noout]: dispatch"),
            _host.Backend.ClusterLog.First());
    }

    [Theory]
    [InlineData("""{"prefix": "osd pg-upmap-items", "pgid": "1.2", "id": [0, 1]}""", "osd pg-upmap-items pgid=1.2 id=[0,1]")]
    [InlineData("""{"prefix": "config set", "who": "osd", "name": "osd_max_backfills", "value": "8"}""",
        "config set who=osd name=osd_max_backfills value=8")]
    [InlineData("""{"prefix": "config set", "who": "osd", "name": "rgw_admin_token", "value": "s3"}""",
        "config set who=osd name=rgw_admin_token value=***")]
    [InlineData("""{"prefix": "config set", "who": "osd", "name": "mgr/a/pin", "value": "s3"}""",
        "config set who=osd name=mgr/a/pin value=***")]
    [InlineData("""{"prefix": "config-key set", "key": "a/b", "val": "s3"}""", "config-key set key=a/b val=***")]
    [InlineData("""{"prefix": "osd out", "ids": ["1"], "password": "s3"}""", """osd out ids=["1"] password=***""")]
    [InlineData("""{"prefix": "hook add", "name": "a", "pw": "s3", "to": "https://h/s3"}""", "hook add name=a pw=*** to=***")]
    [InlineData("""{"prefix": "injectargs", "injected_args": ["--x", "s3"]}""", "injectargs injected_args=***")]
    [InlineData("""{"prefix": "osd pool create", "pool": "a\nb c"}""", "osd pool create pool=\"a\\nb c\"")]
    public async Task Secrets_are_hidden_and_a_failure_does_not_repeat_them(string command, string shown)
    {
        var agent = _host.Add("watched", All);
        _host.Backend.Reply = static (_, sent) => CommandResult.Failure(Errno.Invalid, $"bad: {sent}");

        await SendAsync(agent, command);

        var action = Assert.Single(Actions());
        Assert.Equal(shown, action.Command);
        Assert.DoesNotContain("s3", action.Message + _host.Backend.ClusterLog.Single().Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task In_observe_mode_a_module_can_change_its_own_store_and_options_but_no_other_module()
    {
        const string Options = """{"options": [{"name": "active", "type": "bool"}]}""";
        var calls = 0;
        await _host.RunAsync("other", Options, _ => calls++);
        var agent = await ObserveAsync(Options);

        await _host.CallAsync(agent, "set_store", """{"key": "k", "value": "v"}""");
        await _host.CallAsync(agent, "set_module_option", """{"module": "watched", "name": "active", "value": "true"}""");
        await _host.CallAsync(agent, "set_module_option", """{"module": "other", "name": "active", "value": "true"}""");
        var reply = await _host.CallAsync(agent, "remote", """{"module": "other", "method": "wipe", "args": ["s3"]}""");

        Assert.Equal("v", _host.Backend.Store["mgr/watched/k"]);
        Assert.Equal(["mgr/watched/active"], _host.Backend.Options.Keys);
        Assert.Equal(("""{"value":null}""", 0), (reply.ToJsonString(), calls));
        Assert.Equal(
            ["config set who=mgr name=mgr/other/active value=true", "remote other.wipe"],
            Actions().Select(static action => action.Command));
    }

    [Fact]
    public async Task An_observed_module_calls_only_the_read_only_methods_of_another()
    {
        await _host.RunAsync("other", """{"read_only_methods": ["count"]}""", static call => call.Reply("""{"value": 3}"""));
        var agent = await ObserveAsync("{}");

        var read = await _host.CallAsync(agent, "remote", """{"module": "other", "method": "count"}""");
        var held = await _host.CallAsync(agent, "remote", """{"module": "other", "method": "wipe"}""");

        Assert.Equal(("""{"value":3}""", """{"value":null}"""), (read.ToJsonString(), held.ToJsonString()));
        Assert.Equal("remote other.wipe", Assert.Single(Actions()).Command);
    }

    [Fact]
    public async Task A_call_that_passed_as_a_read_does_not_reach_code_in_which_the_method_is_not_read_only()
    {
        var other = await _host.RunAsync("other", "{}", static call => call.Reply("""{"value": 3}"""));

        var error = await Assert.ThrowsAsync<ModuleCallException>(
            () => other.RemoteAsync("count", mustBeReadOnly: true, static _ => { }, Token));

        Assert.Equal(-Errno.TryAgain, error.Errno);
    }

    [Theory]
    [InlineData("""{"prefix": "config-key rm", "key": "mgr/.modes/other"}""")]
    [InlineData("""{"prefix": "config-key set", "key": "mgr/.actions/watched/0", "val": ""}""")]
    [InlineData("""{"prefix": "config-key put", "key": "mgrp/packages/1/0", "val": ""}""")]
    [InlineData("""{"prefix": "config-key rm", "key": ["mgr/.modes/other"]}""")]
    public async Task No_capability_lets_a_module_write_the_managers_own_keys(string command)
    {
        var agent = _host.Add("watched", All);

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => SendAsync(agent, command));

        Assert.Equal(-Errno.AccessDenied, error.Errno);
        Assert.Empty(_host.Backend.Sent);
        Assert.Equal(ModuleAction.Denied, Assert.Single(Actions()).Result);
    }

    [Fact]
    public async Task A_change_that_the_manifest_does_not_allow_is_denied_in_observe_mode_too()
    {
        var agent = _host.Add("watched");
        await _host.Get<ModuleModes>().ObserveAsync(agent.Plugin!, Token);

        await Assert.ThrowsAsync<ModuleCallException>(() => SendAsync(agent, """{"prefix": "osd out"}"""));

        Assert.Equal(ModuleAction.Denied, Assert.Single(Actions()).Result);
    }

    [Fact]
    public async Task A_Ceph_module_with_librados_is_refused_and_an_observed_one_gets_no_connection()
    {
        const string Client = """{"addresses": "10.0.0.1:0/1"}""";
        var plain = _host.Add("plain");
        plain.SetPlugin(plain.Plugin! with { Manifest = null });
        await _host.CallAsync(plain, "register_client", Client);
        var refusal = await Assert.ThrowsAsync<CommandException>(() => _host.Get<ModuleModes>().ObserveAsync(plain.Plugin!, Token));
        Assert.Contains("it is connected now", refusal.Message, StringComparison.Ordinal);

        await _host.CallAsync(plain, "unregister_client", Client);
        await _host.Get<ModuleModes>().ObserveAsync(plain.Plugin!, Token);
        await Assert.ThrowsAsync<ModuleCallException>(() => _host.CallAsync(plain, "register_client", Client));
        Assert.Empty(_host.Backend.Clients);
    }

    [Theory]
    [InlineData("balancer", false)]
    [InlineData("pg_autoscaler", false)]
    [InlineData("progress", false)]
    [InlineData("crash", false)]
    [InlineData("devicehealth", true)]
    [InlineData("volumes", true)]
    [InlineData("rbd_support", true)]
    public void Cephs_modules_that_use_librados_are_recognized_by_their_source(string module, bool usesLibrados)
    {
        var folder = $"/usr/share/ceph/mgr/{module}";
        Assert.SkipUnless(Directory.Exists(folder), "Ceph's modules are not installed");

        Assert.Equal(usesLibrados, LibradosUse.Find(folder) is not null);
    }

    private static string Declare(params (string Prefix, string Permission)[] commands)
    {
        var declared = commands.Select(static one => $$"""{"cmd": "{{one.Prefix}}", "desc": "", "perm": "{{one.Permission}}"}""");
        return $$"""{"commands": [{{string.Join(',', declared)}}]}""";
    }

    private ModuleAction[] Actions() => _host.Get<ActionLog>().Of("watched");

    private async Task<ModuleAgent> ObserveAsync(string declarations = "{}")
    {
        var agent = await _host.RunAsync("watched", declarations, static _ => { }, All);
        await _host.Get<ModuleModes>().ObserveAsync(agent.Plugin!, Token);
        return agent;
    }

    private Task<JsonNode> SendAsync(ModuleAgent agent, string command, string target = "mon", string id = "") =>
        _host.CallAsync(agent, "send_command", $$"""{"target": "{{target}}", "id": "{{id}}", "cmd": {{command}} }""");
}
