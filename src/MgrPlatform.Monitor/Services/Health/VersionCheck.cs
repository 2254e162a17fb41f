using System.Text.RegularExpressions;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>
/// Detects an unfinished upgrade. Daemons are compared only with those of the same type, because mgrp has its own version numbers.
/// </summary>
internal sealed partial class VersionCheck(MonitorContext monitor)
{
    // The check runs rarely, because it reads every daemon's metadata.
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private TimeSpan _checkedAt;
    private TimeSpan? _since;
    private double _waitedBefore; // The seconds for which an earlier leader has seen old versions.
    private List<string> _old = [];

    /// <param name="isRaised">Whether the check is committed. A new leader then does not wait for the delay again.</param>
    public HealthCheck? Find(bool isRaised = false)
    {
        var delay = monitor.Config.Get(MonitorKeys.OlderVersionDelay).TotalSeconds;
        var isInherited = isRaised && _since is null;
        if (_since is null)
        {
            _waitedBefore = isInherited ? delay : 0;
        }

        if (isInherited || (monitor.Elapsed - _checkedAt).TotalSeconds >= Math.Min(delay, Interval.TotalSeconds))
        {
            _checkedAt = monitor.Elapsed;
            _old = [.. monitor.PaxosServices.SelectMany(Behind)];
            _since = _old.Count == 0 ? null : _since ?? _checkedAt;
        }

        return (monitor.Elapsed - _since)?.TotalSeconds + _waitedBefore >= delay
            ? new HealthCheck(HealthSeverity.Warning, "There are daemons running an older version of ceph", _old, _old.Count)
            : null;
    }

    private static IEnumerable<string> Behind(PaxosService service)
    {
        var kind = service.DaemonKind;
        Dictionary<(string Ceph, string? Mgrp), Version?> parsed = []; // Thousands of daemons share a few versions.
        return RunningDaemons.Snapshot(service)
            .GroupBy(daemon => Find(daemon.Value), daemon => $"{kind}.{daemon.Key}")
            .Where(static daemons => daemons.Key is not null).OrderBy(static daemons => daemons.Key).SkipLast(1)
            .Select(static daemons => $"{daemons.Count()} running an older version, {daemons.Key}: {string.Join(' ', daemons.Take(20))}");

        Version? Find(IReadOnlyDictionary<string, string> metadata)
        {
            var ceph = metadata.GetValueOrDefault(DaemonMetadata.Version, "");
            var mgrp = metadata.GetValueOrDefault(MonitorMetadata.ProductVersion);
            if (!parsed.TryGetValue((ceph, mgrp), out var version))
            {
                version = parsed[(ceph, mgrp)] = VersionOf(kind, ceph, mgrp);
            }

            return version;
        }
    }

    /// <summary>Monitors are compared by their mgrp version.</summary>
    private static Version? VersionOf(string kind, string ceph, string? mgrp)
    {
        var number = kind == "mon" ? mgrp : Number().Match(ceph).Value;
        return Version.TryParse(number, out var version) ? version : null;
    }

    [GeneratedRegex(@"\d{1,4}\.\d{1,4}\.\d{1,4}")]
    private static partial Regex Number();
}
