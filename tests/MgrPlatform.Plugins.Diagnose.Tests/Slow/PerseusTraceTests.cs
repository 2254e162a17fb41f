using System.Globalization;
using MgrPlatform.Plugins.Diagnose.Slow;

namespace MgrPlatform.Plugins.Diagnose.Tests.Slow;

/// <summary>
/// Replays the drive traces of Perseus (Lu et al., FAST '23), whose authors labelled the slow drives. <c>MGRP_PERSEUS</c> names the
/// <c>data</c> directory of https://github.com/ucare-uchicago/kratos-failslow. The detector's constants were chosen on cluster C alone.
/// </summary>
[Trait("matrix", "full")]
public sealed class PerseusTraceTests(ITestOutputHelper output)
{
    private const double Resolution = 0.01; // The traces have two decimals.

    [Theory]
    [InlineData("cluster_C", 32, 0, 0)]
    [InlineData("cluster_A", 2, 0, 0)]
    [InlineData("cluster_J", 18, 0, 0)]
    public void The_history_reports_the_labelled_drives(string cluster, int found, int missed, int falseAlarms)
    {
        var root = Environment.GetEnvironmentVariable("MGRP_PERSEUS");
        Assert.SkipWhen(root is null, "MGRP_PERSEUS does not name the directory of the traces");
        Dictionary<string, int> drives = [];
        var history = new OutlierHistory([]);
        HashSet<int> everReported = [];
        var days = Directory.GetFiles(Path.Combine(root, cluster), "*.csv", SearchOption.AllDirectories).GroupBy(Path.GetFileName);

        foreach (var day in days.OrderBy(static day => day.Key, StringComparer.Ordinal))
        {
            foreach (var (minute, readings) in ReadMinutes(day, drives))
            {
                var sample = PeerComparison.Compare(readings.Values, Resolution);
                history = history.Add(sample, DateTimeOffset.FromUnixTimeSeconds(minute * 60), static _ => true);
                everReported.UnionWith(history.Outliers.Select(static drive => drive.Osd));
            }
        }

        var labelled = ReadLabels(root, cluster).Where(drives.ContainsKey).Select(name => drives[name]).ToHashSet();
        var atEnd = history.Outliers.Select(static drive => drive.Osd).ToHashSet();
        output.WriteLine($"{cluster}: {drives.Count} drives, {labelled.Count} labelled; (found, missed, false alarms) "
            + $"at any time {Score(everReported, labelled)}, at the end {Score(atEnd, labelled)}");
        Assert.Equal((found, missed, falseAlarms), Score(everReported, labelled));
    }

    private static (int Found, int Missed, int FalseAlarms) Score(HashSet<int> reported, HashSet<int> labelled) =>
        (reported.Count(labelled.Contains), labelled.Except(reported).Count(), reported.Except(labelled).Count());

    private static IEnumerable<string> ReadLabels(string root, string cluster) => File.ReadLines(Path.Combine(root, "slow_drive_info.csv"))
        .Select(static line => line.Split(','))
        .Where(fields => fields[0] == cluster)
        .Select(static fields => $"{fields[1]}/{fields[3]}");

    /// <summary>Takes the first row of each drive and minute, as the module samples once a minute. All drives are peers.</summary>
    private static SortedDictionary<long, Dictionary<int, Reading>> ReadMinutes(IEnumerable<string> files, Dictionary<string, int> drives)
    {
        SortedDictionary<long, Dictionary<int, Reading>> minutes = [];
        foreach (var file in files)
        {
            var host = Path.GetFileName(Path.GetDirectoryName(file))!;
            foreach (var fields in File.ReadLines(file).Skip(1).Select(static line => line.Split(',')))
            {
                var name = $"{host}/{fields[1].Trim('"')}";
                var minute = (long)Parse(fields[0]) / 60;
                drives.TryAdd(name, drives.Count);
                minutes.TryAdd(minute, []);
                if (Parse(fields[3]) is > 0 and var latency)
                {
                    minutes[minute].TryAdd(drives[name], new Reading(drives[name], "all", host, latency, Load: Parse(fields[2])));
                }
            }
        }

        return minutes;
    }

    private static double Parse(string field) => double.TryParse(field, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
