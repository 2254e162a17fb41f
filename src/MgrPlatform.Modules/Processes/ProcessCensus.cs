using System.Diagnostics;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Processes;

/// <summary>
/// All processes of the machine at one moment. A background process that has lost its parent can be found only in such a list. One list
/// serves all modules, and only processes that are new since the previous list are read.
/// </summary>
internal sealed class ProcessCensus
{
    /// <summary>The modules of one round of the watchdog share a list.</summary>
    private static readonly TimeSpan MinLifetime = TimeSpan.FromMilliseconds(50);

    /// <summary>In case a container fakes the last process id.</summary>
    private static readonly TimeSpan MaxLifetime = TimeSpan.FromSeconds(2);

    private static readonly Lock Gate = new();
    private static ProcessCensus? _latest;

    private readonly Dictionary<int, Entry> _entries = [];
    private readonly long _taken = Stopwatch.GetTimestamp();
    private readonly long _lastProcessId = ProcessTable.LastProcessId();

    /// <summary>A process has its id before /proc lists it, so only the second list with the same last id is surely complete.</summary>
    private readonly bool _isComplete;

    private ProcessCensus(ProcessCensus? previous)
    {
        _isComplete = _lastProcessId > 0 && _lastProcessId == previous?._lastProcessId;
        foreach (var id in ProcessTable.Numbers("/proc"))
        {
            // Kernel threads have session 0. A changed session means that the process called setsid, or that its id was reused.
            var session = ProcessTable.SessionOf(id);
            if (session <= 0)
            {
                continue;
            }

            if (previous?._entries.GetValueOrDefault(id) is { } known && known.Session == session)
            {
                _entries[id] = known;
            }
            else if (ProcessTable.Stat(id) is { } stat)
            {
                _entries[id] = new Entry(id, stat.Parent, stat.Session, stat.Started, ProcessTable.Variable(id, ChildFamily.Mark));
            }
        }
    }

    public IEnumerable<Entry> Entries => _entries.Values;

    /// <summary>Returns the same object as before if no process has been started since. Safe from any thread.</summary>
    public static ProcessCensus Take()
    {
        lock (Gate)
        {
            return _latest is { } latest && latest.IsCurrent() ? latest : _latest = new ProcessCensus(_latest);
        }
    }

    private bool IsCurrent()
    {
        var age = Stopwatch.GetElapsedTime(_taken);
        return age < MinLifetime || (_isComplete && age < MaxLifetime && ProcessTable.LastProcessId() == _lastProcessId);
    }

    /// <param name="Parent">When the process was first seen.</param>
    /// <param name="Mark">Its value of <see cref="ChildFamily.Mark"/>.</param>
    internal sealed record Entry(int Id, int Parent, int Session, long Started, string? Mark);
}
