using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Simulation;

/// <summary>
/// The transactions of a module that transfers amounts between accounts. Each transfer also stores a receipt, so the balances must
/// equal the sum of the receipts wherever the data is read. That implies that their own sum never changes.
/// </summary>
/// <param name="store">The run's copy of its store.</param>
internal sealed class SimulatedBank(World world, SimulatedRunner run, IReadOnlyDictionary<string, string> store)
{
    public const string Module = "bank";

    private const int Accounts = 4;
    private const string Receipt = "receipt.";

    /// <summary>It is longer than the monitors' limit for a key once it is in a record with the other writes.</summary>
    private static readonly string LongMemo = new('m', 64 * 1024);

    /// <param name="reader">Completes the sentence "… sees half of a transaction".</param>
    public static void Check(World world, IEnumerable<KeyValuePair<string, string>> data, string reader)
    {
        var differences = new int[Accounts];
        foreach (var (key, value) in data)
        {
            if (key.StartsWith(Receipt, StringComparison.Ordinal)
                && value.Split(' ').Select(Parse).ToArray() is [var from, var to, var amount])
            {
                differences[from] += amount;
                differences[to] -= amount;
            }
            else if (key.Split('.') is ["account", var number])
            {
                differences[Parse(number)] += Parse(value);
            }
        }

        var isWhole = Array.TrueForAll(differences, static difference => difference == 0);
        world.History.Require(isWhole, $"{reader} sees half of a transaction", string.Join(' ', differences));
    }

    public void Check()
    {
        // An import stops only the active manager's run. One on another manager gets the new data key by key.
        if ((run.HasStarted && run.Term.IsActive) || PendingChange.Find(run.Term.Store, Module) is not { Data: not null })
        {
            Check(world, store, "a run");
        }
    }

    /// <summary>Several at once, as concurrent requests would make them, next to a plain write.</summary>
    public async Task TransferAllAsync()
    {
        Task[] work = [.. Enumerable.Range(0, world.AnyOf(1, 2, 3)).Select(_ => TransferAsync(isAcknowledged: true)), NoteAsync()];
        await Task.WhenAll(work);
    }

    /// <param name="isAcknowledged">False in a migration, whose writes are lost if its upgrade is undone.</param>
    public async Task TransferAsync(bool isAcknowledged)
    {
        var reply = await run.CallHostAsync("begin_transaction", new { });
        var transaction = ReadId(reply);
        var (from, amount) = (world.Random.Next(Accounts), 1 + world.Random.Next(9));
        var to = (from + 1 + world.Random.Next(Accounts - 1)) % Accounts;
        var receipt = $"{Receipt}{++world.LastReceipt}";
        var writes = new Dictionary<string, string?>
        {
            [$"account.{from}"] = $"{BalanceOf(from) - amount}",
            [receipt] = $"{from} {to} {amount}",
            [$"account.{to}"] = $"{BalanceOf(to) + amount}",
            ["memo"] = world.OneIn(12) ? LongMemo : null,
        };

        // One function hangs for longer than its timeout, and one throws.
        var fate = isAcknowledged ? world.Random.Next(25) : -1;
        await (fate == 0 ? world.Time.DelayAsync(31) : world.DelayUpToAsync(0.05));
        if (fate == 1)
        {
            world.History.Count("aborted transactions");
            await run.CallHostAsync("end_transaction", new { transaction });
            return;
        }

        try
        {
            await run.CallHostAsync("end_transaction", new { transaction, writes });
        }
        catch (ModuleCallException error) when (fate == 0 && error.Errno == -Errno.TimedOut)
        {
            world.History.Count("transactions that timed out");
            return;
        }

        world.History.Count(writes["memo"] is null ? "transfers" : "transfers in pieces");
        world.History.Require(fate != 0, "a transaction commits after its timeout", receipt);
        var isStored = world.Monitors.Store.ContainsKey(StoreKey.Of(Module, receipt)) && store.ContainsKey(receipt);
        world.History.Require(isStored, "a transaction returns before it is in its keys", receipt);
        if (isAcknowledged)
        {
            world.Receipts.Add(receipt);
        }
    }

    private static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);

    private static long ReadId(RpcReply reply) =>
        JsonElement.Parse(JsonBytes.Write(reply.WriteTo).Span).GetProperty("transaction").GetInt64();

    private int BalanceOf(int account) => Parse(store.GetValueOrDefault($"account.{account}", "0"));

    private async Task NoteAsync()
    {
        await world.DelayUpToAsync(0.5);
        await run.CallHostAsync("set_store", new { key = "note", value = $"{world.LastReceipt}" });
    }
}
