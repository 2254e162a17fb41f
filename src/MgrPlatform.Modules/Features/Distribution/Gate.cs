using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Limits how many commands do one thing at a time. The others wait for a bounded time.</summary>
/// <param name="busy">The error for a command that has waited in vain.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore's wait handle is never created, so there is nothing to dispose.")]
internal sealed class Gate(int capacity, TimeSpan timeout, string busy)
{
    private readonly SemaphoreSlim _free = new(capacity);

    /// <returns>Dispose it to leave.</returns>
    /// <exception cref="CommandException">No slot became free in time.</exception>
    public async Task<IDisposable> EnterAsync(CancellationToken cancellationToken) => await _free.WaitAsync(timeout, cancellationToken)
        ? new Lease(() => _free.Release())
        : throw new CommandException(Errno.Busy, busy);
}
