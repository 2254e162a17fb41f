using MgrPlatform.Monitor.Events;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>
/// Tracks this monitor's sync latency for <c>MON_DISK_SLOW</c>. The reported value changes rarely, because each change costs a
/// commit on the slow disk.
/// </summary>
internal sealed class SlowDisk(MonitorContext monitor)
{
    private static readonly TimeSpan Threshold = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ClearDelay = TimeSpan.FromSeconds(30);

    private long _milliseconds;
    private TimeSpan? _clearAt;

    /// <summary>The sync latency; 0 unless the disk is slow.</summary>
    public long SyncMilliseconds => monitor.Elapsed >= _clearAt ? 0 : _milliseconds;

    public void Note(TimeSpan latency)
    {
        if (latency < Threshold)
        {
            _clearAt ??= monitor.Elapsed + ClearDelay;
            return;
        }

        var milliseconds = (long)latency.TotalMilliseconds;
        if (milliseconds > SyncMilliseconds * 2 || milliseconds < SyncMilliseconds / 2)
        {
            // Also write to the daemon's log, because health checks need a quorum.
            _milliseconds = milliseconds;
            monitor.Effects.Add(new MonitorEffect.Report(LogLevel.Warning, $"slow disk: a sync of the store takes {milliseconds} ms"));
        }

        _clearAt = null;
    }
}
