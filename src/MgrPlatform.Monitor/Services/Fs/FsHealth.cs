using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>Computes the health checks of file systems and MDS daemons, with Ceph's messages.</summary>
internal static class FsHealth
{
    private const string Damage = "MDS_DAMAGE";

    // The health check for each type of MDS health metric. Only Ceph 18.2 and later report the types from 13 on.
    private static readonly SortedDictionary<ushort, (string Code, string Summary)> Metrics = new()
    {
        [1] = ("MDS_TRIM", "{0} MDSs behind on trimming"),
        [2] = ("MDS_CLIENT_RECALL", "{0} clients failing to respond to cache pressure"),
        [3] = ("MDS_CLIENT_LATE_RELEASE", "{0} clients failing to respond to capability release"),
        [4] = ("MDS_CLIENT_RECALL_MANY", "{0} MDSs have many clients failing to respond to cache pressure"),
        [5] = ("MDS_CLIENT_LATE_RELEASE_MANY", "{0} MDSs have many clients failing to respond to capability release"),
        [6] = ("MDS_CLIENT_OLDEST_TID", "{0} clients failing to advance oldest client/flush tid"),
        [7] = ("MDS_CLIENT_OLDEST_TID_MANY", "{0} MDSs have clients failing to advance oldest client/flush tid"),
        [8] = (Damage, "{0} MDSs report damaged metadata"),
        [9] = ("MDS_READ_ONLY", "{0} MDSs are read only"),
        [10] = ("MDS_SLOW_REQUEST", "{0} MDSs report slow requests"),
        [11] = ("MDS_CACHE_OVERSIZED", "{0} MDSs report oversized cache"),
        [12] = ("MDS_SLOW_METADATA_IO", "{0} MDSs report slow metadata IOs"),
        [13] = ("MDS_CLIENTS_LAGGY", "{0} client(s) laggy due to laggy OSDs"),
        [14] = ("MDS_CLIENTS_LAGGY_MANY", "{0} MDSs have many clients laggy due to laggy OSDs"),
        [15] = ("MDS_CLIENTS_BROKEN_ROOTSQUASH", "{0} MDS report clients with broken root_squash implementation"),
        [16] = ("MDS_ESTIMATED_REPLAY_TIME", "{0} estimated journal replay time"),
    };

    /// <param name="reported">The health metrics in each MDS's last beacon, by global ID.</param>
    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(
        FsMap map, IReadOnlyDictionary<ulong, IReadOnlyList<MdsHealthMetric>> reported)
    {
        var degraded = Of(map, StandbyChoice.IsDegraded);
        if (degraded.Count > 0)
        {
            yield return Make(
                "FS_DEGRADED", HealthSeverity.Warning, $"{Filesystems(degraded.Count)} {(degraded.Count > 1 ? "are" : "is")} degraded",
                [.. degraded.Select(static name => $"fs {name} is degraded")]);
        }

        var failed = map.Filesystems
            .Select(filesystem => (
                Name: filesystem.MdsMap.FsName,
                Ranks: filesystem.MdsMap.Failed.Count(rank => StandbyChoice.FindReplacement(map, filesystem.Id, rank) is null)))
            .Where(static each => each.Ranks > 0)
            .ToList();
        if (failed.Count > 0)
        {
            yield return Make(
                "FS_WITH_FAILED_MDS",
                HealthSeverity.Warning,
                $"{Filesystems(failed.Count)} {(failed.Count > 1 ? "have" : "has")} a failed mds daemon",
                [.. failed.Select(static each => $"fs {each.Name} has {each.Ranks} failed {(each.Ranks > 1 ? "mdss" : "mds")}")]);
        }

        foreach (var check in CheckNumbers(map).Concat(CheckFeatures(map)).Concat(CheckDamage(map, [.. CheckHealthMetrics(map, reported)])))
        {
            yield return check;
        }
    }

    /// <summary>
    /// The reverse of <see cref="Check"/>: returns each daemon's metrics from the checks that were committed with the map. Every
    /// release of mgrp stores these checks, and so does a store that was converted from ceph-mon.
    /// </summary>
    public static SortedDictionary<ulong, IReadOnlyList<MdsHealthMetric>> RestoreMetrics(
        FsMap map, IReadOnlyDictionary<string, HealthCheck> checks) =>
        new(PendingFsMap.All(map).ToDictionary(static info => info.Gid, IReadOnlyList<MdsHealthMetric> (info) => MetricsOf(info, checks)));

    /// <summary>A metric's message and its metadata, such as the ID of the client to evict.</summary>
    public static string TextOf(MdsHealthMetric metric) => metric.Metadata.Count == 0
        ? metric.Message
        : $"{metric.Message} {string.Join(", ", metric.Metadata.Select(static pair => $"{pair.Key}: {pair.Value}"))}";

    private static List<MdsHealthMetric> MetricsOf(MdsInfo info, IReadOnlyDictionary<string, HealthCheck> checks)
    {
        var prefix = DetailPrefix(info);
        List<MdsHealthMetric> metrics = [];
        foreach (var (type, (code, _)) in Metrics)
        {
            if (checks.TryGetValue(code, out var check))
            {
                metrics.AddRange(check.Detail
                    .Where(line => line.StartsWith(prefix, StringComparison.Ordinal))
                    .Select(line => new MdsHealthMetric(type, check.Severity, line[prefix.Length..], MdsHealthMetric.NoMetadata)));
            }
        }

        return metrics;
    }

    private static string DetailPrefix(MdsInfo info) => $"mds.{info.Name}(mds.{info.Rank}): ";

    // Damaged ranks and daemons that report damage share the code MDS_DAMAGE. They are merged, so that neither hides the other.
    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckDamage(
        FsMap map, IReadOnlyList<KeyValuePair<string, HealthCheck>> reported)
    {
        var ranks = map.Filesystems.SelectMany(static filesystem => filesystem.MdsMap.Damaged.Select(
            rank => $"fs {filesystem.MdsMap.FsName} mds.{rank} is damaged")).ToList();
        if (ranks.Count == 0)
        {
            return reported;
        }

        List<string> all =
            [.. ranks, .. reported.Where(static check => check.Key == Damage).SelectMany(static check => check.Value.Detail)];
        return reported.Where(static check => check.Key != Damage)
            .Prepend(Make(Damage, HealthSeverity.Error, $"{all.Count} mds daemon{(all.Count > 1 ? "s" : "")} damaged", all));
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckNumbers(FsMap map)
    {
        var offline = Of(map, static mds => mds.Up.Count == 0 && mds.MaxMds > 0);
        if (offline.Count > 0)
        {
            yield return Make(
                "MDS_ALL_DOWN",
                HealthSeverity.Error,
                $"{Filesystems(offline.Count)} {(offline.Count > 1 ? "are" : "is")} offline",
                [.. offline.Select(static name => $"fs {name} is offline because no MDS is active for it.")]);
        }

        var fewer = map.Filesystems.Where(static filesystem => filesystem.MdsMap.In.Count < filesystem.MdsMap.MaxMds
            && filesystem.MdsMap.MaxMds > 0).ToList();
        if (fewer.Count > 0)
        {
            yield return Make(
                "MDS_UP_LESS_THAN_MAX",
                HealthSeverity.Warning,
                $"{Filesystems(fewer.Count)} {(fewer.Count > 1 ? "are" : "is")} online with fewer MDS than max_mds",
                [.. fewer.Select(static filesystem => $"fs {filesystem.MdsMap.FsName} has {filesystem.MdsMap.In.Count} MDS online, "
                    + $"but wants {filesystem.MdsMap.MaxMds}")]);
        }

        var missing = map.Filesystems
            .Select(filesystem => filesystem.MdsMap.StandbyCountWanted - StandbyChoice.CountStandbys(map, filesystem.MdsMap))
            .DefaultIfEmpty()
            .Max();
        if (missing > 0)
        {
            yield return Make(
                "MDS_INSUFFICIENT_STANDBY",
                HealthSeverity.Warning,
                "insufficient standby MDS daemons available",
                [$"have {map.Standbys.Count}; want {missing} more"]);
        }
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckFeatures(FsMap map)
    {
        var inline = Of(map, static mds => mds.InlineDataEnabled);
        if (inline.Count > 0)
        {
            yield return Make(
                "FS_INLINE_DATA_DEPRECATED",
                HealthSeverity.Warning,
                $"{Filesystems(inline.Count)} with deprecated feature inline_data",
                [.. inline.Select(static name => $"fs {name} has deprecated feature inline_data enabled.")]);
        }

        var old = Of(map, static mds => mds.MaxMds > 1 && FsSettings.MayHaveOldSnapshots(mds));
        if (old.Count > 0)
        {
            yield return Make(
                "MULTIMDS_WITH_OLDSNAPS",
                HealthSeverity.Error,
                $"{Filesystems(old.Count)} {(old.Count > 1 ? "are" : "is")} multi-active mds with old snapshots",
                [.. old.Select(static name => $"fs {name} has several ranks, and may have snapshots from before Ceph 13.2")]);
        }
    }

    private static IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealthMetrics(
        FsMap map, IReadOnlyDictionary<ulong, IReadOnlyList<MdsHealthMetric>> reported)
    {
        var byType = reported
            .SelectMany(pair => pair.Value.Select(metric => (Info: PendingFsMap.Find(map, pair.Key), Metric: metric)))
            .Where(static each => each.Info is not null && Metrics.ContainsKey(each.Metric.Type))
            .GroupBy(static each => each.Metric.Type);
        foreach (var group in byType.OrderBy(static group => group.Key))
        {
            var (code, summary) = Metrics[group.Key];
            yield return Make(
                code,
                group.Min(static each => each.Metric.Severity),
                summary.Replace("{0}", group.Count().ToString(System.Globalization.CultureInfo.InvariantCulture), StringComparison.Ordinal),
                [.. group.Select(static each => DetailPrefix(each.Info!) + TextOf(each.Metric))]);
        }
    }

    private static List<string> Of(FsMap map, Func<MdsMap, bool> wanted) =>
        [.. map.Filesystems.Where(filesystem => wanted(filesystem.MdsMap)).Select(static filesystem => filesystem.MdsMap.FsName)];

    private static string Filesystems(int count) => count == 1 ? "1 filesystem" : $"{count} filesystems";

    private static KeyValuePair<string, HealthCheck> Make(string code, HealthSeverity severity, string summary, List<string> detail) =>
        new(code, new HealthCheck(severity, summary, detail, detail.Count));
}
