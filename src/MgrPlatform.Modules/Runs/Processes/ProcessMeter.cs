using System.Diagnostics;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>
/// Measures one process at a cost that follows its activity. A process that has not run cannot have allocated or started anything, and
/// finding that out takes one system call.
/// </summary>
internal sealed class ProcessMeter(int processId, long started) : IDisposable
{
    /// <summary>A process that got less CPU time between two readings is not in a busy loop, so its threads are not read.</summary>
    private const long BusyNanoseconds = 1_000_000;

    /// <summary>Filling a memfd takes CPU time: this much is enough for a few tens of MiB.</summary>
    private const long FileScanNanoseconds = 5_000_000;

    /// <summary>In this much CPU time, a process can allocate or write a few tens of MiB.</summary>
    private const long AlarmNanoseconds = 10_000_000;

    /// <summary>Smaller changes are picked up after this long.</summary>
    private static readonly TimeSpan FileScanInterval = TimeSpan.FromSeconds(5);

    /// <summary>A process with thousands of descriptors is scanned less often.</summary>
    private static readonly TimeSpan PausePerDescriptor = TimeSpan.FromMicroseconds(200);

    private readonly CpuAlarm? _alarm = CpuAlarm.TryCreate(processId);
    private long? _cpu;
    private long? _cpuAtFileScan;
    private long _lastFileScan;
    private int _descriptors;

    public long Started => started;

    public bool IsGone { get; private set; }

    public ProcessStat Stat { get; private set; }

    /// <summary>Including that of the children that it has waited for.</summary>
    public TimeSpan CpuTime => Stat.ChildrenCpuTime + (_cpu is { } exact ? TimeSpan.FromMicroseconds(exact / 1000) : Stat.CpuTime);

    public bool HasRunnable { get; private set; }

    /// <summary>Whether <see cref="CpuAlarm.Expired"/> will be raised when the process becomes active.</summary>
    public bool HasAlarm { get; private set; }

    public IReadOnlyList<UnnamedFile> Files { get; private set; } = [];

    /// <summary>Resident memory that may be a mapping of a memfd, and must not be counted twice.</summary>
    public long SharedBytes { get; private set; }

    /// <returns>Whether the process has run or exited since the last reading.</returns>
    public bool Read()
    {
        var cpu = ProcessTable.CpuNanoseconds(processId);
        var hasRun = cpu is null || cpu != _cpu;
        if (hasRun)
        {
            HasAlarm = _alarm?.TrySet(AlarmNanoseconds) == true;
        }

        // A process that was runnable may have gone to sleep at no cost, or may still be waiting for a CPU.
        if (hasRun || HasRunnable)
        {
            ReadStat(mayBeBusy: HasRunnable || cpu - _cpu is not < BusyNanoseconds);
        }

        _cpu = cpu;
        if (!IsGone && IsFileScanDue())
        {
            ScanFiles();
        }

        return hasRun;
    }

    public void Dispose() => _alarm?.Dispose();

    private void ReadStat(bool mayBeBusy)
    {
        if (ProcessTable.Stat(processId) is not { } stat || stat.Started != started)
        {
            IsGone = true;
            return;
        }

        if (stat is { State: 'Z', HasExited: false })
        {
            // The main thread has exited, and reports no memory.
            var resident = ProcessTable.Threads(processId).Select(static thread => thread.ResidentBytes).DefaultIfEmpty().Max();
            stat = stat with { ResidentBytes = resident };
        }

        Stat = stat;
        HasRunnable = stat.IsRunnable
            || (mayBeBusy && stat.Threads > 1 && ProcessTable.Threads(processId).Any(static thread => thread.IsRunnable));
    }

    private bool IsFileScanDue()
    {
        var elapsed = Stopwatch.GetElapsedTime(_lastFileScan);
        var used = _cpu - _cpuAtFileScan ?? long.MaxValue;
        return elapsed >= PausePerDescriptor * _descriptors && (used >= FileScanNanoseconds || (used > 0 && elapsed >= FileScanInterval));
    }

    private void ScanFiles()
    {
        var descriptors = ProcessTable.Numbers($"/proc/{processId}/fd");
        Files = ProcessTable.UnnamedFiles(processId, descriptors);
        SharedBytes = Files.Count > 0 ? ProcessTable.SharedBytes(processId) : 0;
        _cpuAtFileScan = _cpu;
        _lastFileScan = Stopwatch.GetTimestamp();
        _descriptors = descriptors.Count;
    }
}
