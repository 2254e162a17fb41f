using System.Runtime.CompilerServices;
using MgrPlatform.Modules.Control.Lifecycle.Calls;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>
/// Limits how many commands of one run the monitors have at a time. The manager's beacons use the same connection, and behind the
/// thousands of commands of a balancer plan they would arrive too late. Thread-safe.
/// </summary>
internal sealed class MonitorWindow
{
    private const int Size = 256;

    private readonly ConditionalWeakTable<ModuleCalls, SemaphoreSlim> _slots = [];

    /// <summary>Waits for a free slot, and sends the command.</summary>
    /// <returns>The task of the reply.</returns>
    public async Task<Task<T>> StartAsync<T>(ModuleCalls sender, Func<Task<T>> send, CancellationToken cancellationToken)
    {
        var slots = _slots.GetValue(sender, static _ => new SemaphoreSlim(Size));
        await slots.WaitAsync(cancellationToken);
        return SendAsync();

        async Task<T> SendAsync()
        {
            try
            {
                return await send();
            }
            finally
            {
                slots.Release();
            }
        }
    }
}
