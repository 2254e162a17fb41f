using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class WriterKeyTests : IAsyncDisposable
{
    private const string Confined = """{"confined": true}""";

    private readonly FakeHost _host = new(new RadosLogin("mgr.x", "ceph", null, ImmutableSortedDictionary<string, string>.Empty));
    private readonly ModuleAgent _agent;
    private string _writerCaps = "profile rbd pool=red";

    public WriterKeyTests()
    {
        _agent = _host.Add("backup", new PluginCapabilities { Rados = true, RadosWrite = true });
        _host.Backend.OwnAddress = new ClientAddress(IPAddress.Parse("192.0.2.7"), 5);
        _host.Backend.Reply = (_, command) =>
        {
            var (key, caps) = $"{command["entity"]}" == "client.mgrp-writer.backup" ? ("W", _writerCaps) : ("R", "allow r");
            return CommandResult.Success($$"""[{"key": "{{key}}", "caps": {"osd": "{{caps}}"} }]""");
        };
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(Confined)]
    [InlineData("{}")]
    public async Task A_module_that_writes_gets_its_own_key_with_or_without_a_sandbox(string parameters) =>
        Assert.Equal("[client.mgrp-writer.backup]\nkey = W\n", await File.ReadAllTextAsync(await LoginAsync(parameters), Token));

    [Fact]
    public async Task A_key_for_all_pools_is_refused()
    {
        _writerCaps = "profile rbd pool=red, allow rw";

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => LoginAsync());

        Assert.Contains("client.mgrp-writer.backup has osd 'allow rw', which", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_is_observed_only_after_its_run_has_exited_and_then_finds_no_key_that_writes()
    {
        var writerKeyring = await LoginAsync();
        var error = await Assert.ThrowsAsync<CommandException>(ObserveAsync);
        Assert.Contains("'ceph mgr module disable backup'", error.Message, StringComparison.Ordinal);

        EndRun();
        await ObserveAsync();
        var keyring = await LoginAsync(run: 2);
        await RegisterAsync("127.0.0.1:0/9", run: 2);

        Assert.Equal("[client.mgrp-reader.backup]\nkey = R\n", await File.ReadAllTextAsync(keyring, Token));
        Assert.False(File.Exists(writerKeyring));
        Assert.NotEqual(Path.GetDirectoryName(writerKeyring), Path.GetDirectoryName(keyring));
        Assert.Empty(_host.Backend.Clients);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_switch_to_act_mode_succeeds_only_when_the_run_with_the_read_only_key_is_replaced(bool loads)
    {
        var agent = await _host.RunAsync("files", "{}", static _ => { }, _agent.Plugin!.Capabilities);
        var old = agent.Current!;
        await _host.Get<ModuleModes>().ObserveAsync(agent.Plugin!, Token);
        await _host.CallAsync(agent, "get_rados", Confined, old.Number);
        _host.Starting = loads ? null : static () => throw new RunnerStartException("no interpreter", isPermanent: true);
        var command = new JsonObject { ["prefix"] = "module mode", ["module"] = "files", ["mode"] = "act" };

        var result = await _host.Get<Hosting.ModuleHost>().ExecuteAsync(new CommandRequest(command, default, CommandCaller.Local), Token);

        Assert.Equal((loads, loads), (result.IsSuccess, agent.Current != old));
        Assert.Matches(loads ? "^$" : "still has its read-only key.*no interpreter.*'ceph module reload files'$", result.Status);
        old.Runner.Kill("it has exited");
    }

    [Fact]
    public async Task A_run_does_not_get_the_key_again_after_the_stored_mode_was_edited()
    {
        await LoginAsync();
        await _host.Backend.SetStoreAsync($"{ModuleModes.Prefix}backup", ModuleModes.Observe, Token);

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => LoginAsync());

        Assert.Contains("not available in observe mode", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1:0/9")]
    [InlineData("v1:127.0.0.1:0/9")]
    [InlineData("192.0.2.7:0/9")] // Behind NAT.
    public async Task Its_client_is_blocklisted_when_the_run_exits(string address)
    {
        await LoginAsync();
        await RegisterAsync(address);
        Assert.Equal(address, Assert.Single(_host.Backend.Clients).Addresses);

        EndRun();
        await _host.Get<ModuleClients>().WhenFenced("backup");

        Assert.Contains(_host.Backend.Sent, sent => $"{sent.Command["prefix"]} {sent.Command["addr"]}" == $"osd blocklist {address}");
    }

    [Theory]
    [InlineData("127.0.0.1", "port 0 and a nonce")]
    [InlineData("127.0.0.1:0/0", "port 0 and a nonce")]
    [InlineData("127.0.0.1:0/00", "port 0 and a nonce")]
    [InlineData("127.0.0.1/8", "port 0 and a nonce")]
    [InlineData("v2:127.0.0.1:6800/9", "port 0 and a nonce")]
    [InlineData("[v2:127.0.0.1:0/9,v1:127.0.0.1:0/0]", "port 0 and a nonce")]
    [InlineData("198.51.100.1:0/9", "not an address of this host")]
    [InlineData("[2001:db8::1]:0/9", "not an address of this host")]
    [InlineData("192.0.2.7:0/5", "belongs to a daemon")]
    [InlineData("v2:127.0.0.1:0/8", "another module")]
    public async Task An_address_that_cannot_be_its_own_is_not_registered(string address, string reason)
    {
        var other = new ModuleClient("other", "127.0.0.1:0/8");
        await _host.Get<ModuleClients>().AddAsync("other", 1, other, replaces: false);
        await LoginAsync();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => RegisterAsync(address));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Equal(other, Assert.Single(_host.Backend.Clients));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Its_client_is_usable_only_once_a_failover_would_blocklist_it(bool monitorsRespond)
    {
        await LoginAsync();
        _host.Backend.ListsClients = false;
        var registration = RegisterAsync("127.0.0.1:0/9");
        await Eventually.SeeAsync(() => _host.Backend.Clients.Length, static count => count == 1, "the client is announced", Token);
        Assert.False(registration.IsCompleted);

        _host.Backend.ListsClients = monitorsRespond;
        await Eventually.SeeAsync(AdvanceAndCheck, static isOver => isOver, "the registration has ended", Token);

        var error = await Record.ExceptionAsync(() => registration);
        Assert.Matches(monitorsRespond ? "^$" : "have not registered the client", error?.Message ?? "");
        Assert.Equal(monitorsRespond ? 1 : 0, _host.Backend.Clients.Length);

        bool AdvanceAndCheck()
        {
            _host.Time.Advance(TimeSpan.FromSeconds(5));
            return registration.IsCompleted;
        }
    }

    [Fact]
    public async Task A_sandboxed_run_without_the_key_registers_nothing()
    {
        await RegisterAsync("127.0.0.1:0/9");

        Assert.Empty(_host.Backend.Clients);
    }

    private void EndRun() => _host.Get<FeatureRegistry>().RunEnded!("backup", 1);

    private Task ObserveAsync() => _host.Get<ModuleModes>().ObserveAsync(_agent.Plugin!, Token);

    /// <returns>The path of the keyring.</returns>
    private async Task<string> LoginAsync(string parameters = Confined, int run = 1) =>
        $"{(await _host.CallAsync(_agent, "get_rados", parameters, run))["options"]!["keyring"]}";

    private Task<JsonNode> RegisterAsync(string address, int run = 1) =>
        _host.CallAsync(_agent, "register_client", $$"""{"addresses": "{{address}}", "confined": true}""", run);
}
