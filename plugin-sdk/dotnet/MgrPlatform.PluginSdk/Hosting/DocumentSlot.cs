namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Holds the newest version of one document. It releases a large one that has not been read for a while.</summary>
#pragma warning disable CA1001 // The semaphore has no wait handle, and the timer is scheduled only until the document is released.
internal sealed class DocumentSlot(TimeProvider time)
#pragma warning restore CA1001
{
    private readonly Lock _lock = new();
    private ModuleDocument? _document;
    private ITimer? _release;

    /// <summary>Held while a file of this document is parsed, so that concurrent readers share the result.</summary>
    public SemaphoreSlim Turn { get; } = new(1);

    public bool IsLarge { get; private set; }

    /// <summary>The module may still be using a large version that the slot has released.</summary>
    public bool HasKeptLargeDocument { get; private set; }

    /// <summary>Null if the slot is empty.</summary>
    public long? Version => Volatile.Read(ref _document)?.Version;

    /// <summary>Returns that version, or a later one that another reader has fetched. Null if it has to be read.</summary>
    /// <param name="version">The version that the host has reported.</param>
    /// <param name="known">The version that the slot had before the host was asked.</param>
    public ModuleDocument? Find(long version, long? known)
    {
        lock (_lock)
        {
            var isCurrent = _document is { } held && (held.Version == version || (held.Version > version && held.Version != known));
            return isCurrent ? Use() : null;
        }
    }

    /// <returns>The newer one of this document and the one that the slot already has.</returns>
    public ModuleDocument Keep(ModuleDocument document, bool isLarge)
    {
        lock (_lock)
        {
            if (_document is null || _document.Version <= document.Version)
            {
                (_document, IsLarge) = (document, isLarge);
                HasKeptLargeDocument |= isLarge;
            }

            return Use();
        }
    }

    /// <summary>Empties the slot. The module can go on using a document that it already has.</summary>
    public void Release()
    {
        bool wasLarge;
        lock (_lock)
        {
            wasLarge = IsLarge;
            (_document, IsLarge) = (null, false);
            _release?.Dispose();
            _release = null;
        }

        if (wasLarge)
        {
            IdleMemory.Collect();
        }
    }

    private ModuleDocument Use()
    {
        if (IsLarge)
        {
            _release ??= IdleMemory.CreateTimer(time, _ => Release());
            _release.Change(IdleMemory.IdleTime, Timeout.InfiniteTimeSpan);
        }

        return _document!;
    }
}
