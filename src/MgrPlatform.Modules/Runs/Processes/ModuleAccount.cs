using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>A module's activity and resource usage over all its runs. Thread-safe.</summary>
public sealed class ModuleAccount
{
    // A loop that shares an interpreter lock is seen asleep now and then.
    private const int QuietLooks = 1;

    // More than a monitoring script sends, so that its polling does not hide a loop in another thread.
    private const int CallsThatExplainWork = 10;
    private const int MaxMissing = 100;
    private const int MaxItemLength = 512;

    private readonly Lock _lock = new();
    private readonly List<CapabilityEntry> _missing = [];
    private long _calls;
    private long _hostCalls;
    private long _failures;
    private long _denied;
    private long _timeouts;
    private long _requestFailures;
    private long _requestTimeouts;
    private string _lastError = "";
    private DateTimeOffset _lastErrorTime;
    private string _lastDenial = "";
    private TimeSpan _endedCpu;
    private ProcessUsage? _usage;
    private long _proportional;
    private long _data = -1;
    private double _cpuPercent;
    private TimeSpan? _busySince;
    private (TimeSpan Time, long Calls)? _unexplained;
    private int _quietLooks;
    private int _restartsBeforeMigration;

    public LatencyHistogram Latency { get; } = new();

    /// <summary>Replaces the module's secrets in a text.</summary>
    public Func<string, string> Mask { get; init; } = static text => text;

    /// <summary>How many runs had failed when a migration of the module's stored data last succeeded.</summary>
    public int RestartsBeforeMigration
    {
        get => Volatile.Read(ref _restartsBeforeMigration);
        set => Volatile.Write(ref _restartsBeforeMigration, value);
    }

    public long Calls => Volatile.Read(ref _calls);

    /// <summary>Calls of any handler that failed because of an exception, a malformed reply or the exit of the run.</summary>
    public long Failures => Volatile.Read(ref _failures);

    /// <summary>Calls to the host that the manifest does not allow.</summary>
    public long Denied => Volatile.Read(ref _denied);

    public long Timeouts => Volatile.Read(ref _timeouts);

    /// <summary>The part of <see cref="Failures"/> and <see cref="Timeouts"/> that concerns commands and HTTP requests.</summary>
    public (long Failures, long Timeouts) OfRequests => (Volatile.Read(ref _requestFailures), Volatile.Read(ref _requestTimeouts));

    public string LastDenial => Volatile.Read(ref _lastDenial);

    public (string Text, DateTimeOffset Time) LastError
    {
        get
        {
            lock (_lock)
            {
                return (_lastError, _lastErrorTime);
            }
        }
    }

    /// <summary>CPU usage over roughly the last second; 100 is one full core.</summary>
    public double CpuPercent => Volatile.Read(ref _cpuPercent);

    public long ResidentBytes => _usage?.ResidentBytes ?? 0;

    /// <summary>Proportional set size at the last sample; 0 when unknown.</summary>
    public long ProportionalBytes
    {
        get => Volatile.Read(ref _proportional);
        set => Volatile.Write(ref _proportional, value);
    }

    /// <summary>Disk space of the data directory. It is measured only while the module is loaded and has a limit for it.</summary>
    public long? DataBytes
    {
        get => Volatile.Read(ref _data) is >= 0 and var bytes ? bytes : null;
        set => Volatile.Write(ref _data, value ?? -1);
    }

    public TimeSpan CpuTime => _endedCpu + (_usage?.CpuTime ?? TimeSpan.Zero);

    /// <summary>
    /// Since when the module has been continuously busy; null when it is not. This is not derived from CPU time, because on a loaded
    /// machine an endless loop gets only a share of the CPU.
    /// </summary>
    public TimeSpan? BusySince => _busySince;

    /// <summary>Since when the module has been busy without completing calls, as in an endless loop; null when it is not busy.</summary>
    public TimeSpan? SpinningSince => _unexplained?.Time;

    /// <summary>Counts a call from the module to the host.</summary>
    public void CountHostCall() => Interlocked.Increment(ref _hostCalls);

    public void CountCall(TimeSpan duration)
    {
        Interlocked.Increment(ref _calls);
        Latency.Add(duration);
    }

    public void CountFailure(string error, DateTimeOffset time, bool isRequest = false)
    {
        Interlocked.Increment(ref _failures);
        Interlocked.Add(ref _requestFailures, isRequest ? 1 : 0);
        SetLastError(error, time);
    }

    public void CountTimeout(string error, DateTimeOffset time, bool isRequest = false)
    {
        Interlocked.Increment(ref _timeouts);
        Interlocked.Add(ref _requestTimeouts, isRequest ? 1 : 0);
        SetLastError(error, time);
    }

    public void CountDenied(string what)
    {
        Interlocked.Increment(ref _denied);
        Volatile.Write(ref _lastDenial, ModuleText.OneLine(what));
    }

    /// <summary>Remembers the capability that a denied call lacked, for an author who wants to add it to the manifest.</summary>
    public void RecordMissing(CapabilityEntry entry)
    {
        // A name can come from the module's data. It must not become a wildcard, or carry a secret into the manifest.
        if (entry.Item is { } item && (item.Length is 0 or > MaxItemLength || item.Contains('*') || Mask(item) != item))
        {
            return;
        }

        lock (_lock)
        {
            _missing.Remove(entry);
            _missing.Add(entry);
            if (_missing.Count > MaxMissing)
            {
                _missing.RemoveAt(0);
            }
        }
    }

    /// <summary>The latest entries of <see cref="RecordMissing"/>. The manifest may have got some of them since.</summary>
    public CapabilityEntry[] ListMissing()
    {
        lock (_lock)
        {
            return [.. _missing];
        }
    }

    public void SetLastError(string error, DateTimeOffset time)
    {
        lock (_lock)
        {
            _lastError = ModuleText.OneLine(Mask(error));
            _lastErrorTime = time;
        }
    }

    /// <summary>Takes a new reading of the current run; called by one loop.</summary>
    /// <param name="usage">The reading, or null when there is no child.</param>
    /// <param name="elapsed">Since the reading before.</param>
    /// <param name="now">On the caller's clock, for <see cref="BusySince"/>.</param>
    /// <param name="isServer">The module has clients of its own, whose requests the host sees only as the calls that they cause.</param>
    public void Update(ProcessUsage? usage, TimeSpan elapsed, TimeSpan now, bool isServer = false)
    {
        if (usage is { } current && _usage is { } before && current.CpuTime >= before.CpuTime && elapsed > TimeSpan.Zero)
        {
            var percent = (current.CpuTime - before.CpuTime) / elapsed * 100;
            var weight = Math.Clamp(elapsed.TotalSeconds, 0.25, 1);
            Volatile.Write(ref _cpuPercent, double.Lerp(_cpuPercent, percent, weight));
            _quietLooks = current.HasRunnable ? 0 : _quietLooks + 1;
            _busySince = _quietLooks > QuietLooks ? null : _busySince ?? (current.HasRunnable ? now : null);
        }
        else
        {
            // The run has changed or exited. The CPU time of the previous run stays in the account.
            _endedCpu += _usage?.CpuTime ?? TimeSpan.Zero;
            Volatile.Write(ref _cpuPercent, 0);
            _busySince = null;
        }

        _usage = usage;
        var calls = Calls + (isServer ? Volatile.Read(ref _hostCalls) : 0);
        if (_busySince is null || _unexplained is not { } start || Math.Abs(calls - start.Calls) >= CallsThatExplainWork)
        {
            _unexplained = _busySince is null ? null : (now, calls);
        }
    }
}
