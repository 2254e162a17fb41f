using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using Writes = System.Collections.Generic.Dictionary<string, string?>;

namespace MgrPlatform.Modules.Tests.Storage;

/// <summary>The host's rules for transactions. The life cycle's simulation has the faults during a commit.</summary>
public sealed class TransactionTests : IAsyncDisposable
{
    private readonly FakeHost _host = new();
    private readonly ModuleCalls _caller;

    public TransactionTests()
    {
        var agent = _host.Add("bank", new PluginCapabilities { Store = ["k"] });
        _caller = new ModuleCalls(_host.Get<FeatureRegistry>(), agent, agent.Plugin!, 1);
    }

    private Writes Stored => _host.Backend.Store.Below("mgr/").ToDictionary(static pair => pair.Key, static string? (pair) => pair.Value);

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(1000, 10, 64 * 1024)]
    [InlineData(16, 64 * 1024, 64 * 1024)]
    [InlineData(20, 4000, 4096)]
    public async Task A_transaction_at_a_limit_is_stored_and_leaves_only_its_keys(int keys, int length, int monitorLimit)
    {
        _host.Backend.MaxValueBytes = monitorLimit;

        await CommitAsync(await BeginAsync(), Many(keys, length));

        Assert.Equal(Many(keys, length).ToDictionary(static write => $"bank/{write.Key}", static write => write.Value), Stored);
    }

    [Theory]
    [InlineData(1001, 1, "k0", "the limits are 1000 keys and 1 MiB")]
    [InlineData(17, 64 * 1024, "k0", "the limits are 1000 keys and 1 MiB")]
    [InlineData(2, (64 * 1024) + 1, "k0", "is too long")]
    [InlineData(2, 1, "other", "may not write the key 'other'")]
    [InlineData(2, 1, "", "1 to 512 characters")]
    public async Task A_refused_transaction_stores_no_key_and_lets_the_next_one_begin(int keys, int length, string key, string reason)
    {
        _host.Backend.MaxValueBytes = 64 * 1024;
        var writes = Many(keys, length);
        writes.TryAdd(key, "v");
        var first = await BeginAsync();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => CommitAsync(first, writes));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        await BeginAsync();
        Assert.Empty(Stored);
    }

    [Fact]
    public async Task A_function_that_hangs_delays_other_transactions_until_its_timeout_but_no_plain_write()
    {
        var hanging = await BeginAsync();
        var next = BeginAsync();
        await CallAsync("set_store", new { key = "k", value = "plain" });
        Assert.False(next.IsCompleted);

        _host.Time.Advance(TimeSpan.FromSeconds(30));

        await next;
        var error = await Assert.ThrowsAsync<ModuleCallException>(() => CommitAsync(hanging, Many(2, 1)));
        Assert.Equal(-Errno.TimedOut, error.Errno);
        Assert.Equal(new Writes { ["bank/k"] = "plain" }, Stored);
    }

    [Fact]
    public async Task A_plain_write_finishes_the_stored_samples_first_so_that_they_do_not_undo_it()
    {
        LoadSamples();
        Assert.Equal("k0=1 k1=é", Describe(TransactionRecord.ApplyTo(_host.Backend.Store, "bank"), "bank"));
        Assert.Equal("k0=1 k1=é", Describe(TransactionRecord.ApplyTo(_host.Backend.Store, "large"), "large"));

        await CallAsync("set_store", new { key = "k0", value = "later" });

        Assert.Equal("k0=later k1=é", Describe(_host.Backend.Store, "bank"));
        Assert.Empty(TransactionRecord.Records.NamesOf(_host.Backend.Store, "bank"));
    }

    [Fact]
    public void A_lost_piece_is_reported_and_the_reader_of_0_10_refuses_the_record()
    {
        LoadSamples();
        var released = new RecordSet<PendingChange>("mgr/.changes/", 1, DataJson.Default.PendingChange) { Fallback = "" };
        var name = Assert.Single(released.NamesOf(_host.Backend.Store, "bank"));
        Assert.Contains("has format 2", released.FindProblem(_host.Backend.Store, name), StringComparison.Ordinal);
        Assert.Null(TransactionRecord.FindProblem(_host.Backend.Store, "bank"));

        _host.Backend.SetStore(["mgr/.transactions/large/transaction-1799000000000-0a1b2c3d/1"], null);

        Assert.Contains("may be half stored", TransactionRecord.FindProblem(_host.Backend.Store, "large"), StringComparison.Ordinal);
    }

    private static Writes Many(int keys, int length) =>
        Enumerable.Range(0, keys).ToDictionary(static number => $"k{number}", string? (_) => new string('"', length));

    private static string Describe(KeySnapshot store, string module) =>
        string.Join(' ', store.Below(StoreKey.PrefixOf(module)).Select(static pair => $"{pair.Key}={pair.Value}"));

    private void LoadSamples()
    {
        var samples = File.ReadAllText(RepositoryFolder.File("tests/assets/packages/transaction-2.json"));
        foreach (var (key, value) in JsonNode.Parse(samples)!.AsObject())
        {
            _host.Backend.SetStore([key], (string)value!);
        }
    }

    private async Task<long> BeginAsync() => (await CallAsync("begin_transaction", new { })).GetProperty("transaction").GetInt64();

    private Task<JsonElement> CommitAsync(long transaction, Writes writes) => CallAsync("end_transaction", new { transaction, writes });

    private async Task<JsonElement> CallAsync(string method, object parameters)
    {
        var reply = await _caller.CallAsync(method, JsonSerializer.SerializeToElement(parameters), TestContext.Current.CancellationToken);
        return JsonElement.Parse(JsonBytes.Write(reply.WriteTo).Span);
    }
}
