namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>One call of a transaction's function. It finds out whether work that the function has not awaited can still write.</summary>
/// <remarks>
/// .NET has no list of the tasks that a function has started. But each one keeps the function's execution context alive, and needs a
/// reference to the store in order to write, so the garbage collector can tell. The young generation is usually enough for that.
/// </remarks>
internal sealed class TransactionRun(long id)
{
    private const int FirstDelayMs = 10;
    private const int LastDelayMs = 320;

    private static readonly AsyncLocal<object?> Marker = new();

    private readonly WeakReference _store = new(null);
    private readonly WeakReference _context = new(null);
    private volatile bool _isRunning;
    private volatile bool _isUsedLate;

    public long Id => id;

    public bool IsRunning => _isRunning;

    private bool CanBeUsed => !_isUsedLate && _store.IsAlive && _context.IsAlive;

    /// <summary>Holds for the calling async method and for all that it starts.</summary>
    public void Enter(object store)
    {
        _store.Target = store;
        _context.Target = Marker.Value = new object();
        _isRunning = true;
    }

    public void Leave() => _isRunning = false;

    public InvalidOperationException RefuseLateUse()
    {
        _isUsedLate = true;
        return new("this transaction has ended; use its store only inside its function, and await all work there");
    }

    /// <exception cref="InvalidOperationException">Work of the function has used the store since it returned, or still can.</exception>
    public async Task EnsureCompleteAsync(CancellationToken cancellationToken)
    {
        for (var generation = 0; generation < GC.MaxGeneration && CanBeUsed; generation++)
        {
            // The caller may be running on the stack of the function's last continuation.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            GC.Collect(generation);
        }

        for (var delay = FirstDelayMs; delay <= LastDelayMs && CanBeUsed; delay *= 2)
        {
            await Task.Delay(delay, cancellationToken).ConfigureAwait(false);
            GC.Collect();
        }

        if (CanBeUsed || _isUsedLate)
        {
            throw new InvalidOperationException(
                "nothing was stored, because the transaction's function returned while work that has its store was still pending; "
                    + "await that work in the function");
        }
    }
}
