using System.Diagnostics;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>
/// All processes of the machine at one moment. A background process that has lost its parent can be found only in such a list. One list
/// serves all modules, and only processes that are new since the previous list are read. It can have processes that have exited.
/// </summary>
internal sealed class ProcessCensus
{
    /// <summary>Trying more ids than this costs more than listing /proc.</summary>
    private const int MaxNewIds = 1000;

    /// <summary>The modules of one round of the watchdog share a list.</summary>
    private static readonly TimeSpan MinLifetime = TimeSpan.FromMilliseconds(50);

    /// <summary>Listing /proc drops the processes that have exited, and helps where a container fakes the last process id.</summary>
    private static readonly TimeSpan ListingInterval = TimeSpan.FromSeconds(20);

    private static readonly Lock Gate = new();
    private static ProcessCensus? _latest;
    private static long _checked;

    private readonly Dictionary<int, Entry> _entries;
    private readonly long _listed;
    private readonly long _lastId;

    /// <summary>A process has its id before /proc lists it, so the list is surely complete only up to the previous last id.</summary>
    private readonly long _completeId;

    private ProcessCensus(ProcessCensus? previous, long lastId)
    {
        _lastId = lastId;
        _completeId = previous?._lastId ?? 0;
        var newIds = previous?.FindNewIds(lastId);
        _entries = newIds is null ? [] : new(previous!._entries);
        _listed = newIds is null ? Stopwatch.GetTimestamp() : previous!._listed;
        foreach (var id in newIds ?? ProcessTable.Numbers("/proc"))
        {
            // Kernel threads have session 0. A changed session means that the process called setsid, or that its id was reused.
            var session = ProcessTable.SessionOf(id);
            if (session <= 0)
            {
                continue;
            }

            if (newIds is null && previous?._entries.GetValueOrDefault(id) is { } known && known.Session == session)
            {
                _entries[id] = known;
            }
            else if (ProcessTable.Stat(id) is { } stat && _entries.GetValueOrDefault(id)?.Started != stat.Started)
            {
                _entries[id] = new Entry(id, stat.Parent, stat.Session, stat.Started, ProcessTable.Variable(id, ChildFamily.Mark));
            }
        }
    }

    public IEnumerable<Entry> Entries => _entries.Values;

    private bool IsListingDue => _completeId == 0 || Stopwatch.GetElapsedTime(_listed) >= ListingInterval;

    /// <summary>Returns the same object as before if no process has been started since. Safe from any thread.</summary>
    /// <param name="isExact">The list must have a process that was started only a moment ago.</param>
    public static ProcessCensus Take(bool isExact)
    {
        lock (Gate)
        {
            if (!isExact && _latest is not null && Stopwatch.GetElapsedTime(_checked) < MinLifetime)
            {
                return _latest;
            }

            _checked = Stopwatch.GetTimestamp();
            var lastId = ProcessTable.LastProcessId();
            if (_latest is not { IsListingDue: false } || _latest._completeId != lastId)
            {
                _latest = new ProcessCensus(_latest, lastId);
            }

            return _latest;
        }
    }

    /// <summary>The kernel assigns ids in ascending order until it wraps around. Threads get them too, but have no process clock.</summary>
    /// <returns>Null if /proc must be listed instead.</returns>
    private IEnumerable<int>? FindNewIds(long lastId) => IsListingDue || lastId - _completeId is < 0 or > MaxNewIds
        ? null
        : Enumerable.Range((int)_completeId + 1, (int)(lastId - _completeId)).Where(static id => ProcessTable.CpuNanoseconds(id) >= 0);

    /// <param name="Parent">When the process was first seen.</param>
    /// <param name="Mark">Its value of <see cref="ChildFamily.Mark"/>.</param>
    internal sealed record Entry(int Id, int Parent, int Session, long Started, string? Mark);
}
