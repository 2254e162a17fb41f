using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Wire.Maps.Health;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>
/// Tracks this monitor's sync latency for <c>MON_DISK_SLOW</c>. The reported value changes rarely, because each change costs a
/// commit on the slow disk.
/// </summary>
internal sealed class SlowDisk(MonitorContext monitor)
{
    public const string Code = "MON_DISK_SLOW";

    private static readonly TimeSpan Threshold = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ClearDelay = TimeSpan.FromSeconds(30);

    // Slow syncs that add up to the limit within the window raise the check, however many fast ones are between them.
    private static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StallWindow = TimeSpan.FromMinutes(1);

    // So do shorter ones that take a quarter of the window. A healthy hard disk stays below this length, however busy it is.
    private static readonly TimeSpan ShortStall = TimeSpan.FromMilliseconds(100);

    private readonly Queue<(TimeSpan EndedAt, TimeSpan Length)> _stalls = [];
    private TimeSpan _stallingUntil;
    private long _milliseconds;
    private TimeSpan? _clearAt;
    private bool _isFailing;

    /// <summary>The sync latency; 0 unless the disk is slow.</summary>
    public long SyncMilliseconds => monitor.Elapsed >= _clearAt && monitor.Elapsed >= _stallingUntil ? 0 : _milliseconds;

    /// <summary>Builds the check from the reports of the quorum's members, and from the pings of the monitors that it leaves out.</summary>
    public static HealthCheck? Check(MonitorContext monitor, IReadOnlyDictionary<string, MemberReport> members)
    {
        var syncs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, report) in members.Where(static member => member.Value.SlowSyncMilliseconds > 0))
        {
            syncs[name] = $"takes about {report.SlowSyncMilliseconds} ms to sync its store{DevicesOf(monitor, name)}";
        }

        var inQuorum = monitor.Quorum.Select(rank => monitor.MonMap.Ranks[rank]).ToHashSet();
        foreach (var (name, sync) in monitor.FailingDisks().Where(disk => !inQuorum.Contains(disk.Name)))
        {
            syncs[name] = $"took at least {(long)sync.TotalSeconds} s to sync its store{DevicesOf(monitor, name)}; "
                + "if it is running, it rejoins the quorum when its disk is fast again or a majority needs it";
        }

        var (plural, verb) = syncs.Count == 1 ? ("", "is") : ("s", "are");
        return syncs.Count == 0 ? null : new HealthCheck(
            HealthSeverity.Warning,
            $"mon{plural} {string.Join(',', syncs.Keys)} {verb} slow to write to disk",
            [.. syncs.Select(static member => $"mon.{member.Key} {member.Value}")],
            syncs.Count);
    }

    /// <param name="latency">The estimate, which falls only gradually after the syncs have become fast.</param>
    public void Note(TimeSpan lastSync, TimeSpan latency, bool isFailing)
    {
        if (isFailing != _isFailing)
        {
            _isFailing = isFailing;
            monitor.Effects.Add(isFailing
                ? new MonitorEffect.Report(LogLevel.Warning, "failing disk: this monitor stays out of the quorum unless it is needed")
                : new MonitorEffect.Report(LogLevel.Information, "the disk no longer counts as failing"));
        }

        var isStalling = lastSync >= ShortStall && AddStall(lastSync);
        if (!isStalling && (lastSync < Threshold || latency < Threshold))
        {
            _clearAt ??= monitor.Elapsed + ClearDelay;
            return;
        }

        var syncTime = isStalling ? _stalls.Max(static stall => stall.Length) : latency;
        var milliseconds = (long)syncTime.TotalMilliseconds;
        if (milliseconds > SyncMilliseconds * 2 || milliseconds < SyncMilliseconds / 2)
        {
            // Also write to the daemon's log, because health checks need a quorum.
            _milliseconds = milliseconds;
            monitor.Effects.Add(new MonitorEffect.Report(LogLevel.Warning, $"slow disk: a sync of the store takes {milliseconds} ms"));
        }

        _clearAt = null;
        if (isStalling)
        {
            _stallingUntil = monitor.Elapsed + StallWindow; // Any shorter time would clear the check between regular stalls.
        }
    }

    /// <summary>Returns whether the slow syncs in the window have reached a limit.</summary>
    private bool AddStall(TimeSpan length)
    {
        _stalls.Enqueue((monitor.Elapsed, length));
        while (monitor.Elapsed - _stalls.Peek().EndedAt > StallWindow)
        {
            _stalls.Dequeue();
        }

        return (length >= Threshold && TotalFrom(Threshold) >= StallLimit) || TotalFrom(ShortStall) >= StallWindow / 4;

        TimeSpan TotalFrom(TimeSpan least) => new(_stalls.Where(stall => stall.Length >= least).Sum(static stall => stall.Length.Ticks));
    }

    /// <summary>Returns text such as " on sda of node1", or nothing if the store is not on a block device.</summary>
    private static string DevicesOf(MonitorContext monitor, string name)
    {
        // Metadata is stored by rank, and an absent monitor does not renew it when the removal of another changes its rank.
        var addresses = monitor.MonMap.Monitors.GetValueOrDefault(name)?.Addresses.ToString() ?? "";
        var metadata = monitor.Service<MonmapService>().Metadata.Values.FirstOrDefault(own => own.GetValueOrDefault("addrs") == addresses);
        return metadata?.GetValueOrDefault("devices") is { Length: > 0 } devices
            ? $" on {devices} of {metadata.GetValueOrDefault("hostname")}"
            : "";
    }
}
