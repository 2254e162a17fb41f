using System.Text.Json;
using System.Threading.Channels;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Tests.Lifecycle;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Storage;

/// <summary>Transactions that wait for each other or for the host. The test plays the runners.</summary>
public sealed class TransactionWaitTests : IAsyncDisposable
{
    private const string Declarations = """{"commands": [{"cmd": "NAME credit", "desc": "Credit", "perm": "rw"}], "options": []}""";

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly FakeHost _host = new();
    private readonly Channel<FakeRunner.Call> _requests = Channel.CreateUnbounded<FakeRunner.Call>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("mgr")]
    [InlineData("mon")]
    public async Task A_transaction_that_waits_for_another_through_its_own_command_fails_with_it(string target)
    {
        var bank = await RunAsync("bank");
        var outer = await BeginAsync(bank);
        _ = CallAsync(bank, "send_command", new { target, cmd = new { prefix = "bank credit" }, within = new[] { outer } });
        var within = await ReadWithinAsync();
        var inner = BeginAsync(bank, within, "command");
        var queued = BeginAsync(bank);

        await AssertDeadlockAsync(() => AdvanceUntilAsync(inner));

        await CommitAsync(bank, await queued, "queued");
        await AssertDeadlockAsync(() => BeginAsync(bank, within, "command"));
        await AssertDeadlockAsync(() => CommitAsync(bank, outer, "outer"));
        Assert.Equal(["queued"], _host.Backend.Store.Below("mgr/bank/").Select(static pair => pair.Key));
    }

    [Fact]
    public async Task A_command_that_is_queued_behind_the_transaction_that_sent_it_fails_and_never_runs()
    {
        var bank = await RunAsync("bank");
        for (var slot = 0; slot < bank.Plugin.Limits.Concurrency; slot++)
        {
            await StartCommandAsync(bank);
        }

        var outer = await BeginAsync(bank, trigger: "command");
        _ = Enumerable.Range(1, bank.Plugin.Limits.Concurrency - 1).Select(_ => BeginAsync(bank, trigger: "route")).ToList();
        var sent = CallAsync(bank, "send_command", new { target = "mgr", cmd = new { prefix = "bank credit" }, within = new[] { outer } });

        Assert.Equal(-Errno.Deadlock, (await AdvanceUntilAsync(sent)).GetProperty("retval").GetInt32());
        Assert.Equal(0, bank.Agent.Current!.Waiting);
        await AssertDeadlockAsync(() => CommitAsync(bank, outer, "outer"));
    }

    [Fact]
    public async Task Of_two_modules_whose_transactions_wait_for_each_other_only_one_fails()
    {
        var (bank, shop) = (await RunAsync("bank"), await RunAsync("shop"));
        var (ofBank, ofShop) = (await BeginAsync(bank), await BeginAsync(shop));
        var inShop = BeginAsync(shop, await CallMethodAsync(bank, "shop", ofBank));
        _host.Time.Advance(Grace / 2);
        var inBank = BeginAsync(bank, await CallMethodAsync(shop, "bank", ofShop));

        await AdvanceUntilAsync(Task.WhenAny(inShop, inBank));

        await Task.WhenAll((Task)inShop, inBank).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.NotEqual(inShop.IsFaulted, inBank.IsFaulted);
        await AssertDeadlockAsync(() => inShop.IsFaulted ? CommitAsync(bank, ofBank, "k") : CommitAsync(shop, ofShop, "k"));
        await (inShop.IsFaulted ? CommitAsync(shop, ofShop, "k") : CommitAsync(bank, ofBank, "k"));
    }

    [Fact]
    public async Task Transactions_that_only_queue_keep_waiting_also_if_they_name_one_that_has_not_called_them()
    {
        var (bank, shop) = (await RunAsync("bank"), await RunAsync("shop"));
        var (ofBank, ofShop) = (await BeginAsync(bank), await BeginAsync(shop));
        var called = BeginAsync(shop, await CallMethodAsync(bank, "shop", ofBank));
        var guessing = BeginAsync(bank, [ofShop]);

        _host.Time.Advance(20 * Grace);

        await CommitAsync(shop, ofShop, "k");
        await CommitAsync(shop, await called, "k");
        await CommitAsync(bank, ofBank, "k");
        await CommitAsync(bank, await guessing, "k");
    }

    [Fact]
    public async Task A_command_that_the_function_does_not_wait_for_can_queue_its_transaction()
    {
        var bank = await RunAsync("bank");
        var outer = await BeginAsync(bank);
        _ = CallAsync(bank, "send_command", new { target = "mgr", cmd = new { prefix = "bank credit" }, within = new[] { outer } });
        var inner = BeginAsync(bank, await ReadWithinAsync(), "command");

        await CommitAsync(bank, outer, "outer");
        await CommitAsync(bank, await inner, "inner");

        Assert.Equal(["inner", "outer"], _host.Backend.Store.Below("mgr/bank/").Select(static pair => pair.Key));
    }

    [Fact]
    public async Task A_module_is_killed_only_for_the_time_outside_of_its_commit()
    {
        var bank = await RunAsync("bank");
        var options = _host.Get<ModuleHostOptions>();
        await StartCommandAsync(bank);
        var monitors = new TaskCompletionSource();
        var transaction = await BeginAsync(bank);
        _host.Backend.StoreGate = monitors.Task;
        var commit = CommitAsync(bank, transaction, "k");

        _host.Time.Advance(TimeSpan.FromMinutes(5));
        Assert.Null(bank.Agent.Current!.FindFault(options));
        monitors.SetResult();
        await commit;
        _host.Time.Advance(TimeSpan.FromSeconds(59));
        Assert.Null(bank.Agent.Current.FindFault(options));

        _host.Time.Advance(TimeSpan.FromSeconds(2));
        Assert.Contains("was still running", bank.Agent.Current.FindFault(options), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_grace_of_background_work_does_not_run_during_a_commit()
    {
        var commits = new CommitTime(_host.Time);
        var monitors = new TaskCompletionSource();
        var commit = commits.MeasureAsync(() => monitors.Task);
        var started = _host.Time.GetTimestamp();
        var grace = commits.CompletesWithinAsync(new TaskCompletionSource().Task, 5 * Grace);

        _host.Time.Advance(60 * Grace);
        monitors.SetResult();
        await commit;

        Assert.False(await AdvanceUntilAsync(grace));
        Assert.True(_host.Time.GetElapsedTime(started) >= 65 * Grace);
    }

    private static async Task AssertDeadlockAsync(Func<Task> call) =>
        Assert.Equal(-Errno.Deadlock, (await Assert.ThrowsAsync<ModuleCallException>(call)).Errno);

    /// <summary>The host starts its timers on other threads. The steps end well before a transaction's timeout.</summary>
    private async Task<T> AdvanceUntilAsync<T>(Task<T> task)
    {
        for (var step = 0; step < 15 && await Task.WhenAny(task, Task.Delay(100, Token)) != task; step++)
        {
            _host.Time.Advance(Grace);
        }

        return await task.WaitAsync(Eventually.Limit, Token);
    }

    private async Task<ModuleCalls> RunAsync(string name)
    {
        var agent = await _host.RunAsync(
            name, Declarations.Replace("NAME", name, StringComparison.Ordinal), call => _requests.Writer.TryWrite(call),
            new PluginCapabilities { Store = ["*"], Commands = ["*"], Remote = ["*"] });
        return agent.Current!.Calls!;
    }

    private async Task StartCommandAsync(ModuleCalls module)
    {
        var request = new CommandRequest(new() { ["prefix"] = "bank credit" }, default, CommandCaller.Local);
        _ = module.Agent.ExecuteAsync(request, Token);
        await ReadWithinAsync();
    }

    private Task<long[]> CallMethodAsync(ModuleCalls caller, string module, long transaction)
    {
        _ = CallAsync(caller, "remote", new { module, method = "credit", args = Array.Empty<int>(), within = new[] { transaction } });
        return ReadWithinAsync();
    }

    private async Task<long[]> ReadWithinAsync() =>
        OuterTransactions.Read((await _requests.Reader.ReadAsync(Token).AsTask().WaitAsync(Eventually.Limit, Token)).Parameters);

    private static async Task<long> BeginAsync(ModuleCalls caller, long[]? within = null, string trigger = "serve") =>
        (await CallAsync(caller, "begin_transaction", new { within = within ?? [], trigger })).GetProperty("transaction").GetInt64();

    private static Task<JsonElement> CommitAsync(ModuleCalls caller, long transaction, string key) =>
        CallAsync(caller, "end_transaction", new { transaction, writes = new Dictionary<string, string> { [key] = "1" } });

    private static async Task<JsonElement> CallAsync(ModuleCalls caller, string method, object parameters)
    {
        var reply = await caller.CallAsync(method, JsonSerializer.SerializeToElement(parameters), Token);
        return JsonElement.Parse(JsonBytes.Write(reply.WriteTo).Span);
    }
}
