using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>The module's copy of its store, and transactions. The test plays the host.</summary>
public sealed class StoreTests : IHostChannel
{
    private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>();
    private readonly StoreCopy _copy;
    private readonly ModuleStore _store;

    public StoreTests()
    {
        _copy = new StoreCopy(this, Pairs("a", "b/1", "b/2", "c"));
        _store = new ModuleStore(_copy, StoredJson.Of(JsonElement.Parse("{}")));
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_listing_follows_pushes_and_writes_and_an_earlier_one_stays_as_it_was()
    {
        var before = _store.WithPrefix("b/");
        _copy.Apply(Pairs("b/0", "b/", "b", "b0"), ["b/2", "missing"]);
        var write = _store.SetAsync("b/3", "new", Token);
        await RespondAsync("set_store");
        await write;

        Assert.Equal(["b/", "b/0", "b/1", "b/3"], _store.WithPrefix("b/").Keys);
        Assert.Equal(["b/1", "b/2"], before.Keys);
        Assert.Empty(_store.WithPrefix("d"));
    }

    [Fact]
    public void A_read_during_a_notification_sees_nothing_of_it()
    {
        IEnumerable<string> Removed()
        {
            Assert.Equal(["a", "b/1", "b/2", "c"], _store.All.Keys);
            yield return "a";
        }

        _copy.Apply(Pairs("d"), Removed());

        Assert.Equal(["b/1", "b/2", "c", "d"], _store.All.Keys);
    }

    [Fact]
    public async Task A_push_overtakes_only_the_writes_that_were_pending_before_it()
    {
        var first = _store.SetAsync("a", "first", Token);
        _copy.Apply([new("a", "pushed")], []);
        var second = _store.SetAsync("a", "second", Token);

        await RespondAsync("set_store");
        await first;
        Assert.Equal("pushed", _store.Get("a"));
        await RespondAsync("set_store");
        await second;
        Assert.Equal("second", _store.Get("a"));
    }

    [Fact]
    public async Task Only_the_function_sees_its_writes_and_its_store_ends_with_it()
    {
        var transaction = _store.TransactAsync(
            async store =>
            {
                await store.SetJsonAsync("b/0", 7, Token);
                await store.RemoveAsync("b/1", Token);
                await store.RemoveAsync("c", Token);
                Assert.Equal((7, null, 3), (store.GetJson<int>("b/0"), store.Get("b/1"), store.All.Count));
                Assert.Equal(["b/0", "b/2"], store.WithPrefix("b/").Keys);
                Assert.Equal(["b/1", "b/2"], _store.WithPrefix("b/").Keys);
                return store;
            },
            Token);
        await RespondAsync("begin_transaction");
        var end = await RespondAsync("end_transaction");
        var ended = await transaction;

        Assert.Equal("""{"transaction":1,"writes":{"b/0":"7","b/1":null,"c":null}}""", end);
        Assert.Throws<InvalidOperationException>(() => ended.Get("a"));
        Assert.Throws<InvalidOperationException>(() => ended.All);
        await Assert.ThrowsAsync<InvalidOperationException>(() => ended.SetAsync("a", "late", Token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_nested_transaction_fails_without_a_call(bool usesOwnStore)
    {
        var transaction = _store.TransactAsync(
            store => Task.Run(() => (usesOwnStore ? store : _store).TransactAsync(static _ => Task.CompletedTask, Token), Token), Token);
        await RespondAsync("begin_transaction");

        Assert.Equal("""{"transaction":1}""", await RespondAsync("end_transaction"));
        Assert.Contains("cannot be nested", (await Assert.ThrowsAsync<InvalidOperationException>(() => transaction)).Message);
    }

    [Fact]
    public async Task A_task_that_outlives_the_function_can_run_its_own_transaction()
    {
        var ended = new TaskCompletionSource();
        async Task<int> LaterAsync()
        {
            await ended.Task;
            return await _store.TransactAsync(static _ => Task.FromResult(5), Token);
        }

        var first = _store.TransactAsync(_ => Task.FromResult(new[] { LaterAsync() }), Token);
        await RespondAsync("begin_transaction");
        await RespondAsync("end_transaction");
        var later = (await first)[0];
        ended.SetResult();
        await RespondAsync("begin_transaction");
        await RespondAsync("end_transaction");

        Assert.Equal(5, await later);
    }

    [Fact]
    public async Task A_function_that_returns_before_its_writes_stores_nothing()
    {
        var gate = new TaskCompletionSource();
        async Task BookAsync(ModuleStore store)
        {
            await store.SetAsync("debit", "5", Token);
            await gate.Task;
            await store.SetAsync("credit", "5", Token);
        }

        var transaction = _store.TransactAsync(store => Task.FromResult(new[] { BookAsync(store) }), Token);
        await RespondAsync("begin_transaction");

        Assert.Equal("""{"transaction":1}""", await RespondAsync("end_transaction"));
        Assert.Contains("still pending", (await Assert.ThrowsAsync<InvalidOperationException>(() => transaction)).Message);
        gate.SetResult();
    }

    [Fact]
    public async Task A_caller_that_is_cancelled_during_the_function_stores_nothing()
    {
        using var caller = new CancellationTokenSource();
        var transaction = _store.TransactAsync(
            async store =>
            {
                await store.SetAsync("a", "new", Token);
                await caller.CancelAsync();
            },
            caller.Token);
        await RespondAsync("begin_transaction");

        Assert.Equal("""{"transaction":1}""", await RespondAsync("end_transaction"));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => transaction);
    }

    [Fact]
    public async Task A_transaction_in_the_constructor_reads_what_was_pushed_before_it_began()
    {
        await using var instance = ModuleInstance.Create(typeof(Constructing), this, TimeProvider.System);
        instance.HandleNotification("store", JsonElement.Parse("""{"set": {"a": "early", "b": "early"}}"""));
        var parameters = JsonElement.Parse("""{"module": "m", "options": {}, "store": {"a": "first"}}""");
        var initialize = Task.Run(() => instance.HandleAsync("initialize", parameters, Token).AsTask(), Token);
        await _calls.Reader.WaitToReadAsync(Token);
        instance.HandleNotification("store", JsonElement.Parse("""{"set": {"b": "late"}}"""));
        await RespondAsync("begin_transaction");
        await RespondAsync("end_transaction");
        await initialize;

        Assert.Equal("early late", ((Constructing)instance.Module!).Seen);
        Assert.Equal("late", instance.Module.Host.Store.Get("b"));
    }

    ValueTask<JsonElement> IHostChannel.CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        var call = new Call(method, parameters, new(TaskCreationOptions.RunContinuationsAsynchronously));
        _calls.Writer.TryWrite(call);
        return new(call.Response.Task.WaitAsync(cancellationToken));
    }

    void IHostChannel.Notify(string method, JsonObject parameters)
    {
    }

    private static IEnumerable<KeyValuePair<string, string>> Pairs(params string[] keys) =>
        keys.Select(static key => KeyValuePair.Create(key, "value"));

    /// <returns>The parameters of the next call.</returns>
    private async Task<string> RespondAsync(string method)
    {
        var call = await _calls.Reader.ReadAsync(Token).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Token);
        Assert.Equal(method, call.Method);
        call.Response.SetResult(JsonElement.Parse(method == "begin_transaction" ? """{"transaction": 1}""" : "{}"));
        return call.Parameters.ToJsonString();
    }

    private sealed class Constructing(ModuleHost host) : MgrModule
    {
        public string Seen { get; } = host.Store
            .TransactAsync(static store => Task.FromResult($"{store.Get("a")} {store.Get("b")}"), CancellationToken.None).Result;
    }

    private sealed record Call(string Method, JsonObject Parameters, TaskCompletionSource<JsonElement> Response);
}
