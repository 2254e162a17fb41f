using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Runs one module's functions as transactions. The host does the locking, the limits, the timeout and the commit.</summary>
internal sealed class StoreTransactions(IHostChannel channel)
{
    // A task that the function starts inherits this, and can outlive the function.
    private readonly AsyncLocal<TransactionRun?> _current = new();

    public async Task<T> RunAsync<T>(IStoreData stored, Func<IStoreData, Task<T>> work, CancellationToken cancellationToken)
    {
        if (_current.Value is { IsRunning: true })
        {
            throw TransactionBuffer.Nested();
        }

        cancellationToken.ThrowIfCancellationRequested();
        var begin = BeginAsync();
        try
        {
            var id = await begin.WaitAsync(cancellationToken).ConfigureAwait(false);
            var run = new TransactionRun(id);
            var (result, writes) = await CollectAsync(run, stored, work).ConfigureAwait(false);
            await run.EnsureCompleteAsync(cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            await EndAsync(new JsonObject { ["transaction"] = id, ["writes"] = writes }).WaitAsync(cancellationToken).ConfigureAwait(false);
            return result;
        }
        catch
        {
            _ = AbortAsync(begin);
            throw;
        }
    }

    private async Task<(T Result, JsonObject Writes)> CollectAsync<T>(TransactionRun run, IStoreData stored, Func<IStoreData, Task<T>> work)
    {
        var buffer = new TransactionBuffer(stored, run);
        run.Enter(buffer);
        CallTrigger.Enter(run);
        _current.Value = run;
        T result;
        JsonObject writes;
        try
        {
            result = await work(buffer).ConfigureAwait(false);
        }
        finally
        {
            run.Leave();
            writes = buffer.Close();
        }

        return (result, writes);
    }

    /// <summary>The call is never cancelled, because the transaction could not be aborted without the ID in its response.</summary>
    private async Task<long> BeginAsync()
    {
        var begun = await channel.CallAsync("begin_transaction", CallTrigger.AddTo([]), CancellationToken.None).ConfigureAwait(false);
        return Replies.Integer(begun, "transaction");
    }

    private async Task EndAsync(JsonObject parameters) =>
        await channel.CallAsync("end_transaction", parameters, CancellationToken.None).ConfigureAwait(false);

    private async Task AbortAsync(Task<long> begin)
    {
        try
        {
            await EndAsync(new JsonObject { ["transaction"] = await begin.ConfigureAwait(false) }).ConfigureAwait(false);
        }
        catch (Exception error) when (error is ModuleCallException or OperationCanceledException)
        {
            // It has not begun, or the host aborts it at its timeout. The caller has the error that matters.
        }
    }
}
