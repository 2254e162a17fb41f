using System.Diagnostics.CodeAnalysis;

namespace MgrPlatform.Modules.Lifecycle.Data;

/// <summary>
/// Lets only one of two things happen at a time: a migration raises the version of a module's data, or a command changes its package.
/// Each checks the other's record first, so older code is never committed for newer data. Thread-safe.
/// </summary>
/// <remarks>It is held only for round trips to the monitors, so a wait for it lasts no longer than the waiter's own write would.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never created, so there is nothing to dispose.")]
internal sealed class MigrationLock
{
    private readonly SemaphoreSlim _free = new(1);

    public async Task RunAsync(Func<Task> checkAndWrite, CancellationToken cancellationToken)
    {
        await _free.WaitAsync(cancellationToken);
        try
        {
            await checkAndWrite();
        }
        finally
        {
            _free.Release();
        }
    }
}
