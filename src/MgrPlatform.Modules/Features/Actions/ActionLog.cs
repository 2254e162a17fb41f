using MgrPlatform.Modules.Data.Backend;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>
/// The action logs of all modules. They are kept in the monitors' key-value store, and written there in the background, so that a module
/// does not wait for a second commit with each command. Safe from any thread.
/// </summary>
internal sealed partial class ActionLog(IModuleBackend backend, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>The actions of a burst, and their results, share a write.</summary>
    private static readonly TimeSpan SaveDelay = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>How long a listing or a shutdown waits for the monitors.</summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ActionRing> _rings = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stopping = new();
    private Task<bool> _saving = Task.FromResult(true);
    private bool _isScheduled;
    private bool _isRoundWaiting;

    /// <returns>The entry, for <see cref="Update"/>.</returns>
    public ModuleAction Add(string module, string trigger, string command, string result, int code = 0, string message = "")
    {
        lock (_lock)
        {
            var action = RingOf(module).Add(new ModuleAction(0, time.GetUtcNow(), trigger, command, result, code, message));
            Schedule();
            return action;
        }
    }

    public void Update(string module, ModuleAction action)
    {
        lock (_lock)
        {
            RingOf(module).Update(action);
            Schedule();
        }
    }

    public bool Has(string module)
    {
        lock (_lock)
        {
            return _rings.ContainsKey(module) || ActionPage.Records.NamesOf(backend.Store, module).Any();
        }
    }

    /// <summary>Oldest first.</summary>
    public ModuleAction[] Of(string module)
    {
        lock (_lock)
        {
            return RingOf(module).Latest();
        }
    }

    /// <inheritdoc cref="ActionRing.ObservedCount"/>
    public long ObservedCount(string module)
    {
        lock (_lock)
        {
            return _rings.GetValueOrDefault(module)?.ObservedCount ?? 0;
        }
    }

    public void NotePretendedSuccess(string module)
    {
        lock (_lock)
        {
            if (RingOf(module) is { Pretense: Pretense.None } ring)
            {
                ring.Pretense = Pretense.NothingStored;
            }
        }
    }

    public void NoteOwnWrite(string module)
    {
        lock (_lock)
        {
            if (_rings.GetValueOrDefault(module) is { Pretense: Pretense.NothingStored } ring)
            {
                ring.Pretense = Pretense.Stored;
            }
        }
    }

    /// <summary>Returns the state and resets it, for a switch to act mode.</summary>
    public Pretense TakePretense(string module)
    {
        lock (_lock)
        {
            if (!Has(module))
            {
                return Pretense.None;
            }

            var ring = RingOf(module);
            var pretense = ring.Pretense;
            ring.Pretense = Pretense.None;
            return pretense;
        }
    }

    /// <summary>Stores what has not been stored yet. Returns after a short time even if the monitors do not respond.</summary>
    public async Task FlushAsync()
    {
        Task saving = SaveNext().WaitAsync(FlushTimeout, time);
        await saving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Completes when no write is in progress, however long that takes.</summary>
    public Task WhenSavedAsync(CancellationToken cancellationToken) => SaveNext().WaitAsync(cancellationToken);

    /// <summary>Drops the entries in memory, after the stored ones were deleted.</summary>
    public void Forget(string module)
    {
        lock (_lock)
        {
            _rings.Remove(module);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isScheduled = true; // Nothing is scheduled from now on.
        }

        _stopping.Cancel();
        _stopping.Dispose();
    }

    /// <summary>Read at first use, and so only by the active manager: what a standby has read would be stale after a failover.</summary>
    private ActionRing RingOf(string module)
    {
        if (!_rings.TryGetValue(module, out var ring))
        {
            var pages = ActionPage.Records.List(backend.Store, $"{module}/").Select(static page => page.Record);
            _rings[module] = ring = new ActionRing(pages);
        }

        return ring;
    }

    private void Schedule()
    {
        if (!_isScheduled)
        {
            _isScheduled = true;
            _ = SaveInBackgroundAsync(_stopping.Token);
        }
    }

    private async Task SaveInBackgroundAsync(CancellationToken stopping)
    {
        var delay = SaveDelay;
        while (true)
        {
            await Task.Delay(delay, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            delay = await SaveNext() ? SaveDelay : RetryDelay;
            lock (_lock)
            {
                if (!stopping.IsCancellationRequested && !_rings.Values.Any(static ring => ring.HasUnsaved))
                {
                    _isScheduled = false;
                    return;
                }
            }
        }
    }

    /// <summary>One round of writes follows the other, so that an older version of a page never overwrites a newer one.</summary>
    private Task<bool> SaveNext()
    {
        lock (_lock)
        {
            // A round that has not begun yet will take everything that is unsaved now.
            return _isRoundWaiting || _stopping.IsCancellationRequested ? _saving : _saving = SaveAfterAsync(_saving, _stopping.Token);
        }
    }

    private async Task<bool> SaveAfterAsync(Task previous, CancellationToken stopping)
    {
        _isRoundWaiting = true;
        await previous.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        List<(string Module, ActionRing.UnsavedPage Page)> unsaved;
        lock (_lock)
        {
            _isRoundWaiting = false;
            unsaved = [.. _rings.SelectMany(static ring => ring.Value.TakeUnsaved().Select(page => (ring.Key, page)))];
        }

        // Together, so that they share a commit.
        var results = await Task.WhenAll(unsaved.Select(one => SaveAsync(one.Module, one.Page, stopping)));
        return !results.Contains(false);
    }

    private async Task<bool> SaveAsync(string module, ActionRing.UnsavedPage page, CancellationToken stopping)
    {
        try
        {
            var record = new ActionPage(ActionPage.CurrentFormat, page.Actions);
            await ActionPage.Records.PutAsync(backend, $"{module}/{page.Key}", record, stopping);
            return true;
        }
#pragma warning disable CA1031 // Whatever went wrong, the page is still in memory and is written again.
        catch (Exception error)
#pragma warning restore CA1031
        {
            if (!stopping.IsCancellationRequested)
            {
                NotSaved(logger, module, error.Message);
            }

            lock (_lock)
            {
                _rings.GetValueOrDefault(module)?.MarkUnsaved(page.Slot);
                Schedule();
            }

            return false;
        }
    }

    [LoggerMessage(EventId = 4070, Level = LogLevel.Warning, Message = "Module {Module}: its action log is not stored yet: {Reason}")]
    private static partial void NotSaved(ILogger logger, string module, string reason);
}
