using System.Collections.Immutable;
using MgrPlatform.Client.Managers;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Recording;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// Sends one simulated OSD's counters and statistics to the manager. PGs are required only around a change and once a minute, so that a
/// large idle cluster uses little CPU.
/// </summary>
internal sealed class OsdReporter(int osd, OsdFleet fleet)
{
    // The manager ignores a report that arrives before the OSD map that it belongs to.
    private static readonly TimeSpan RepeatTime = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan RefreshTime = TimeSpan.FromMinutes(1);

    // A tick that comes slightly early must not delay the report until the next one.
    private static readonly TimeSpan TickJitter = TimeSpan.FromMilliseconds(100);

    private volatile PlayedCounters _counters = new(CounterRecording.Of("osd", $"{osd % 3}"), fleet.Options.Playback);
    private volatile ImmutableHashSet<string> _setByUser = [];
    private volatile OsdStat _stat = OsdStat.Zero;
    private volatile int _latencyMilliseconds = -1;
    private bool _isReportRequested;
    private ReportSession _declared = new();
    private OsdSession? _session;
    private TimeSpan _due;
    private TimeSpan _repeatUntil;
    private TimeSpan _refreshAt;
    private uint _sequence;

    public void OnChanged(TimeSpan now)
    {
        _due = now;
        _refreshAt = now;
        _repeatUntil = now + RepeatTime;
    }

    /// <summary>May be called concurrently with the fleet's loop.</summary>
    public void SetLatency(uint milliseconds)
    {
        _latencyMilliseconds = (int)milliseconds;
        _counters = _counters.WithLatency(TimeSpan.FromMilliseconds(milliseconds));
        RequestReport();
    }

    /// <inheritdoc cref="SetLatency"/>
    public bool TrySetCounter(string path, long value)
    {
        var changed = _counters.With(path, value);
        _counters = changed ?? _counters;
        _setByUser = changed is null ? _setByUser : _setByUser.Add(path);
        RequestReport();
        return changed is not null;
    }

    /// <inheritdoc cref="SetLatency"/>
    public void RequestReport()
    {
        Volatile.Write(ref _isReportRequested, true);
        fleet.Wake();
    }

    /// <summary>The recorded counters, with the fleet's overrides for those that the user has not set. Safe from any thread.</summary>
    public IReadOnlyList<(PerfCounterType Type, PerfCounterValue Value)> ReadCounters()
    {
        var stat = _stat;
        return [.. _counters.Read().Select(counter =>
            fleet.OverrideCounter(counter.Type.Path, stat) is { } value && !_setByUser.Contains(counter.Type.Path)
                ? (counter.Type, new PerfCounterValue(value, 0, 0))
                : counter)];
    }

    public void ReportIfDue(OsdSession? session, TimeSpan now)
    {
        if (session is not { IsReady: true, Configuration: { } wanted })
        {
            return;
        }

        if (session != _session)
        {
            _session = session;
            _declared = new ReportSession();
            OnChanged(now);
        }

        if (!Interlocked.Exchange(ref _isReportRequested, false) && now < _due)
        {
            return;
        }

        var withPgs = now >= _refreshAt || now < _repeatUntil;
        _refreshAt = withPgs ? now + RefreshTime : _refreshAt;
        _due = now + TimeSpan.FromSeconds(Math.Max(1, wanted.StatsPeriodSeconds)) - TickJitter;
        var report = fleet.Report(osd, withPgs);
        var upFrom = fleet.AppliedMap.Daemons.Infos[osd].UpFrom;
        _stat = report.OsdStat with
        {
            UpFrom = upFrom,
            Sequence = ((ulong)upFrom << 32) + ++_sequence,
            Performance = _latencyMilliseconds is >= 0 and var latency ? PerformanceOf(latency) : report.OsdStat.Performance,
        };
        session.Send(_declared.Next(new DaemonReport { Counters = ReadCounters() }, wanted.StatsThreshold, $"{osd}", ""));
        session.Send(report with { OsdStat = _stat });
    }

    private static ObjectStorePerformance PerformanceOf(int milliseconds)
    {
        var nanoseconds = (ulong)TimeSpan.FromMilliseconds(milliseconds).TotalNanoseconds;
        return new ObjectStorePerformance(ObjectStorePerformance.MillisecondsVersion, nanoseconds, nanoseconds);
    }
}
