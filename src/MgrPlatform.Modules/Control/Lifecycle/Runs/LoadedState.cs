using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

/// <summary>
/// The store, options and secrets that a run could read while it was loading. Later changes reach its SDK, but not what the module has
/// built from the old values. Thread-safe.
/// </summary>
internal sealed class LoadedState(string module, IModuleBackend backend, Func<KeySnapshot> readOptions)
{
    private readonly Lock _lock = new();
    private readonly string _prefix = StoreKey.PrefixOf(module);
    private KeySnapshot _store = TransactionRecord.ApplyTo(backend.Store, module);
    private KeySnapshot _options = readOptions();
    private bool _comparesOptions = true;

    /// <summary>The code was only imported, to prove that it loads before the predecessor is stopped.</summary>
    public bool IsImportOnly { get; init; }

    public bool HasChanged()
    {
        lock (_lock)
        {
            return HasChanged(ref _store, TransactionRecord.ApplyTo(backend.Store, module))
                || (_comparesOptions && HasChanged(ref _options, readOptions()));
        }
    }

    /// <summary>From now on, an operator's change of an option is one to a running module, which needs no new load.</summary>
    public void NoteSwitch()
    {
        lock (_lock)
        {
            _comparesOptions = HasChanged(ref _options, readOptions());
        }
    }

    public void NoteOptionOfPredecessor()
    {
        lock (_lock)
        {
            _comparesOptions = true;
        }
    }

    private bool HasChanged(ref KeySnapshot loaded, KeySnapshot current)
    {
        if (!loaded.IsSameBelow(current, _prefix))
        {
            return true;
        }

        loaded = current; // The old snapshot would keep replaced values in memory.
        return false;
    }
}
