using MgrPlatform.Modules.Jobs;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Administration;

/// <summary>The steps of <c>module purge</c> that concern the host's own records of a module.</summary>
internal static class PurgeSteps
{
    /// <summary>Longer than a step in progress and the module's <c>shutdown</c> take by default.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Waits for everything that could write a record again after its deletion.</summary>
    /// <returns>False after a timeout.</returns>
    public static async Task<bool> WaitForWritersAsync(Func<Task<bool>> haveStopped, TimeProvider time, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (!await haveStopped())
        {
            if (time.GetElapsedTime(start) >= StopTimeout)
            {
                return false;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        return true;
    }

    /// <summary>
    /// The order is for a purge that is interrupted. Jobs go first, so that none continues without the module's other data. The keys of
    /// earlier terms go before those of later ones, so that no older version of a record comes back.
    /// </summary>
    public static async Task DeleteRecordsAsync(
        IClusterStore store, IEnumerable<RecordSet> sets, string module, CancellationToken cancellationToken)
    {
        foreach (var set in sets.Where(static set => set.IsPurged).OrderBy(static set => set != JobStore.Records))
        {
            // The names are sorted as text, so a stable sort by length puts the numbers of the terms in order.
            foreach (var name in set.NamesOf(store.Store, module).OrderBy(static name => name.Length))
            {
                await set.RemoveAsync(store, name, cancellationToken);
            }
        }
    }
}
