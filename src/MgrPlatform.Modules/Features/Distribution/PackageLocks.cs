namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Serializes the changes of each module, and the changes of trust. No lock is held while a package is downloaded.</summary>
internal sealed class PackageLocks
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (Gate Gate, int Users)> _modules = [];
    private long _generation;

    /// <summary>Held only for round trips to the monitors: to change trust, and from a package's last check to its commit.</summary>
    public Gate Trust { get; } = new(1, Timeout, "another package command is waiting for the monitors; try again later");

    public async Task<IDisposable> LockAsync(string module, CancellationToken cancellationToken)
    {
        var gate = AddUser(module);
        try
        {
            var entered = await gate.EnterAsync(cancellationToken);
            return new Lease(() =>
            {
                entered.Dispose();
                RemoveUser(module);
            });
        }
        catch
        {
            RemoveUser(module);
            throw;
        }
    }

    /// <summary>For the holder of a module's lock.</summary>
    /// <returns>A check that is true as long as no other module has been locked at any time since this call.</returns>
    public Func<bool> WatchOtherModules()
    {
        lock (_lock)
        {
            var (wasAlone, generation) = (_modules.Count == 1, _generation);
            return () => wasAlone && Interlocked.Read(ref _generation) == generation;
        }
    }

    private Gate AddUser(string module)
    {
        lock (_lock)
        {
            if (!_modules.TryGetValue(module, out var entry))
            {
                Interlocked.Increment(ref _generation);
                entry = (new Gate(1, Timeout, $"another command is changing the package of {module}; try again when it has finished"), 0);
            }

            _modules[module] = (entry.Gate, entry.Users + 1);
            return entry.Gate;
        }
    }

    private void RemoveUser(string module)
    {
        lock (_lock)
        {
            var (gate, users) = _modules[module];
            if (users == 1)
            {
                _modules.Remove(module);
            }
            else
            {
                _modules[module] = (gate, users - 1);
            }
        }
    }
}
