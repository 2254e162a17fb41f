using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class ClientFenceTests : IAsyncDisposable
{
    private readonly FakeHost _host = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ModuleClients Clients => _host.Get<ModuleClients>();

    private string Problems =>
        string.Concat(_host.Get<FeatureRegistry>().Checks.Single(static check => check.Kind.Code == "MGR_MODULE_FENCE").FindDetails());

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task During_a_monitor_outage_the_successor_waits_and_the_clients_stay_registered()
    {
        _host.Backend.Reply = static (_, _) => CommandResult.Failure(Errno.TimedOut, "no monitor");
        var agent = await _host.RunAsync("m", "{}", static _ => { }, PluginCapabilities.Unrestricted);
        await _host.CallAsync(agent, "register_client", """{"addresses":"10.0.0.1:0/7"}""");

        await agent.ReloadAsync(Token);

        await AdvanceUntilAsync(() => Problems.Contains("the monitors have not confirmed", StringComparison.Ordinal));
        Assert.False(agent.Current!.IsOpen);
        Assert.Single(_host.Backend.Clients);
        _host.Backend.Reply = static (_, _) => CommandResult.Done;
        await AdvanceUntilAsync(() => agent.Current.Phase == RunPhase.Serving);
        Assert.Empty(_host.Backend.Clients);
        Assert.Empty(Problems);
    }

    [Fact]
    public async Task Only_single_clients_are_blocklisted_and_a_replaced_manager_may_still_do_that()
    {
        await ExitAsync(1, "10.0.0.1", "10.0.0.1:0/0", "[v2:10.0.0.1:0/7,v1:10.0.0.1:0/0]");

        await Clients.WhenFenced("m");

        var (target, command) = Assert.Single(_host.Backend.Sent);
        Assert.Equal("""{"prefix":"osd blocklist","blocklistop":"add","addr":"v2:10.0.0.1:0/7","expire":3600.0}""", command.ToJsonString());
        Assert.False(FenceRules.IsFenced(target, command));
        command["blocklistop"] = "rm";
        Assert.True(FenceRules.IsFenced(target, command));
    }

    [Fact]
    public async Task A_key_that_cannot_blocklist_is_reported()
    {
        _host.Backend.Reply = static (_, _) => CommandResult.Failure(Errno.AccessDenied, "access denied");
        await ExitAsync(1, "10.0.0.1:0/7");

        await Clients.WhenFenced("m");

        Assert.Contains("allow command \"osd blocklist\"", Problems, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_crash_loop_is_slowed_down_at_its_limit_of_entries()
    {
        await ExitAsync(1, [.. Enumerable.Range(1, 1000).Select(static nonce => $"10.0.0.1:0/{nonce}")]);
        await Clients.WhenFenced("m");

        await ExitAsync(2, [.. Enumerable.Range(1, 10).Select(static nonce => $"10.0.0.2:0/{nonce}")]);

        await AdvanceUntilAsync(() => Problems.Contains("1000 entries per hour", StringComparison.Ordinal));
        Assert.Equal(1000, _host.Backend.Sent.Count);
        await AdvanceUntilAsync(() => Clients.WhenFenced("m").IsCompleted);
        Assert.Equal(1010, _host.Backend.Sent.Count);
    }

    [Fact]
    public async Task A_sidecar_blocklists_the_clients_that_it_had_when_it_was_killed()
    {
        const string Key = "mgr/.clients/m/10.0.0.1:0/7";
        await using var test = await TestModuleHost.StartAsync(
            static (_, backend) => backend.SetStore([Key], "registered"), static options => options with { IsSidecar = true });

        await Eventually.SeeAsync(() => test.Backend.Store.ContainsKey(Key), static exists => !exists, "the record is removed", Token);

        Assert.Equal("10.0.0.1:0/7", $"{Assert.Single(test.Backend.Sent).Command["addr"]}");
    }

    private async Task ExitAsync(int run, params string[] addresses)
    {
        foreach (var address in addresses)
        {
            await Clients.AddAsync("m", run, new ModuleClient("m", address), replaces: false);
        }

        _host.Get<FeatureRegistry>().RunEnded!("m", run);
    }

    private Task<bool> AdvanceUntilAsync(Func<bool> condition) => Eventually.SeeAsync(
        () =>
        {
            _host.Time.Advance(TimeSpan.FromSeconds(4));
            return condition();
        },
        static holds => holds,
        "the condition holds",
        Token);
}
