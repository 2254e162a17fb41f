using System.Text.RegularExpressions;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>An upgrade that was left half done. Daemons are held against those of their kind: ours have numbers of their own.</summary>
internal sealed partial class VersionCheck(MonitorContext monitor)
{
    // It reads every daemon's metadata.
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private TimeSpan _lookedAt;
    private TimeSpan? _since;
    private List<string> _old = [];

    public HealthCheck? Find()
    {
        var delay = monitor.Config.Get(MonitorKeys.OlderVersionDelay).TotalSeconds;
        if ((monitor.Elapsed - _lookedAt).TotalSeconds >= Math.Min(delay, Interval.TotalSeconds))
        {
            (_lookedAt, _old) = (monitor.Elapsed, [.. monitor.PaxosServices.SelectMany(Behind)]);
            _since = _old.Count == 0 ? null : _since ?? _lookedAt;
        }

        return (monitor.Elapsed - _since)?.TotalSeconds >= delay
            ? new HealthCheck(HealthSeverity.Warning, "There are daemons running an older version of ceph", _old, _old.Count)
            : null;
    }

    private static IEnumerable<string> Behind(PaxosService service) => service.DaemonMetadata
        .GroupBy(static daemon => daemon.Value.GetValueOrDefault(DaemonMetadata.Version, ""), static daemon => daemon.Key)
        .Select(same => (Version: VersionOf(service.DaemonKind, same.Key), Names: same))
        .SelectMany(static same => same.Names, (same, name) => (same.Version, Name: $"{service.DaemonKind}.{name}"))
        .GroupBy(static daemon => daemon.Version, static daemon => daemon.Name)
        .Where(static daemons => daemons.Key is not null).OrderBy(static daemons => daemons.Key).SkipLast(1)
        .Select(static daemons => $"{daemons.Count()} running an older version, {daemons.Key}: {string.Join(' ', daemons.Take(20))}");

    /// <summary>All our monitors say 16.2.15 first, and then their own.</summary>
    private static Version? VersionOf(string kind, string text) => Version.TryParse(
        Number().Matches(text).ElementAtOrDefault(kind == "mon" ? 1 : 0)?.Value,
        out var version) ? version : null;

    [GeneratedRegex(@"\d{1,4}\.\d{1,4}\.\d{1,4}")]
    private static partial Regex Number();
}
