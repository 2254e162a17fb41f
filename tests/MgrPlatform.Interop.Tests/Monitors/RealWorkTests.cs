using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>
/// Images, files and objects on three mgrp monitors with daemons of 16.2.15, during a year's worth of cluster events. This is one round of
/// <see cref="HalfHourOfWorkTests"/>.
/// </summary>
public sealed class RealWorkTests(ITestOutputHelper output)
{
    private const int Osds = 4;
    private const int Pgs = 8;

    private const string ManyEpochs = """
        import json, rados, sys
        cluster = rados.Rados(conffile=sys.argv[1])
        cluster.connect()
        for _ in range(int(sys.argv[2])):
            for prefix in 'osd set', 'osd unset':
                code, _, said = cluster.mon_command(json.dumps({'prefix': prefix, 'key': 'nodeep-scrub'}), b'')
                assert code == 0, said
        print('done')
        """;

    private static readonly string[] Settings =
        ["osd_crush_chooseleaf_type=0", "osd_pool_default_size=2", "mon_osd_min_down_reporters=1"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public Task Data_stays_intact_in_a_short_workload() => WorkAsync(output, seconds: 0, groups: 8, merged: 4);

    internal static async Task WorkAsync(ITestOutputHelper output, int seconds, int groups, int merged)
    {
        var isLong = seconds > 0;
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(3, "aes", Settings);
        await UseBlueStoreAsync(cluster);
        await cluster.StartCephManagerAsync("x");
        List<Process> osds = [];
        for (var id = 0; id < Osds; id++)
        {
            osds.Add(await cluster.MakeOsdAsync(id));
        }

        await cluster.AskAsync("config", "set", "mds", "mds_log_max_segments", "8"); // Else each new disk gets half a gigabyte of journal.
        await cluster.StartMdsAsync("m");
        await cluster.AskAsync("config", "set", "global", "osd_pool_default_pg_autoscale_mode", "off");
        await cluster.AskAsync("config", "set", "mgr", "mgr/pg_autoscaler/sleep_interval", "10", "--force");
        await cluster.AskAsync("config", "set", "mgr", "target_max_misplaced_ratio", "1");
        var subvolume = await MakePoolsAsync(cluster, groups);
        var stop = Path.Combine(cluster.Folder, "stop");
        var work = cluster.StartPython(
            await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "work", "work.py"), Token), stop, subvolume);

        var watch = Stopwatch.StartNew();
        do
        {
            await ShrinkAsync(cluster, groups, merged, byAutoscaler: isLong);
            await cluster.Monitors.KillAsync("a");
            await cluster.UntilQuorumAsync(2);
            await cluster.AskAsync("osd", "down", "all");
            cluster.Monitors.Start("a");
            await UntilMergedAsync(cluster, groups, merged);
            await UntilWholeAsync(cluster);
            if (isLong)
            {
                await AgeAsync(cluster);
            }

            osds[^1] = await ReplaceDiskAsync(cluster, osds[^1]);
            await UntilWholeAsync(cluster);
            output.WriteLine($"a round of faults is over after {watch.Elapsed.TotalSeconds:0} s");
        }
        while (watch.Elapsed.TotalSeconds < seconds);

        await File.WriteAllTextAsync(stop, "", Token);
        var told = await cluster.OutputOfAsync(work);
        output.WriteLine(told);
        var json = JsonElement.Parse(told);
        Assert.Empty(json.GetProperty("wrong").EnumerateArray().Select(static line => line.GetString()));
        Assert.All(json.GetProperty("rounds").EnumerateObject(), static worker => Assert.True(worker.Value.GetInt32() > 0, worker.Name));
        Assert.All(osds, static osd => Assert.False(osd.HasExited));
        await UntilWholeAsync(cluster);
    }

    // Only it overwrites erasure-coded objects.
    private static async Task UseBlueStoreAsync(RealCluster cluster)
    {
        const string Store = """
            osd_objectstore = bluestore
            bluestore_block_size = 8589934592
            osd_memory_target = 939524096
            osd_recovery_sleep_hdd = 0
            osd_snap_trim_sleep_hdd = 0
            osd_max_backfills = 8
            osd_beacon_report_interval = 10
            """;
        var text = await File.ReadAllTextAsync(cluster.Conf, Token);
        await File.WriteAllTextAsync(
            cluster.Conf, text.Replace("osd_objectstore = memstore", Store, StringComparison.Ordinal), Token);
    }

    /// <returns>The path of a subvolume in the file system.</returns>
    private static async Task<string> MakePoolsAsync(RealCluster cluster, int groups)
    {
        foreach (var words in (string[])
            [
                "osd erasure-code-profile set two k=2 m=1 crush-failure-domain=osd",
                $"osd pool create ec {Pgs} {Pgs} erasure two", "osd pool set ec allow_ec_overwrites true",
                $"osd pool create rbd {Pgs}", $"osd pool create shrinking {groups}",
                $"osd pool create meta {Pgs}", $"osd pool create data {Pgs}", "fs new cephfs meta data",
            ])
        {
            await cluster.AskAsync(words.Split(' '));
        }

        await cluster.UntilAsync(
            static text => text.Contains("=up:active", StringComparison.Ordinal), "the file system is up", "mds", "stat");
        await Eventually.SeeAsync(
            () => cluster.CephAsync(["fs", "subvolume", "create", "cephfs", "v"]),
            static run => run.ExitCode == 0,
            "there is a subvolume",
            Token);
        return (await cluster.AskAsync("fs", "subvolume", "getpath", "cephfs", "v")).Trim();
    }

    // The round before has left it small.
    private static async Task ShrinkAsync(RealCluster cluster, int from, int to, bool byAutoscaler)
    {
        await SetAsync("pg_autoscale_mode", "off");
        await SetAsync("pg_num", from);
        await Eventually.SeeAsync(() => PgsAsync(cluster), now => now == from, $"{from} groups", Token);
        await SetAsync("pg_num_min", to);
        await (byAutoscaler ? SetAsync("pg_autoscale_mode", "on") : SetAsync("pg_num", to));

        Task SetAsync(string name, object value) => cluster.AskAsync("osd", "pool", "set", "shrinking", name, $"{value}");
    }

    private static async Task<int> PgsAsync(RealCluster cluster) =>
        (await cluster.AskJsonAsync("osd", "pool", "get", "shrinking", "pg_num")).GetProperty("pg_num").GetInt32();

    // A thousand epochs, and the first ones are gone: a new OSD cannot follow the history from its beginning.
    private static async Task AgeAsync(RealCluster cluster)
    {
        for (var hundred = 0; hundred < 10; hundred++)
        {
            Assert.Equal("done\n", await cluster.OutputOfAsync(cluster.StartPython(ManyEpochs, "50")));
        }

        await Eventually.SeeAsync(
            () => cluster.CephAsync(["osd", "dump", "1"]), static run => run.ExitCode == 2, "epoch 1 is trimmed", Token);
    }

    // One after the other, each within the limit.
    private static async Task UntilMergedAsync(RealCluster cluster, int from, int to)
    {
        while (from > to)
        {
            var last = from;
            from = await Eventually.SeeAsync(
                () => PgsAsync(cluster),
                now => now < last,
                $"fewer than {last} groups",
                Token);
        }
    }

    private static async Task<Process> ReplaceDiskAsync(RealCluster cluster, Process osd)
    {
        var id = Osds - 1;
        osd.Kill();
        await osd.WaitForExitAsync(Token);
        await cluster.AskAsync("osd", "down", $"{id}");
        await cluster.AskAsync("osd", "out", $"{id}");
        await UntilWholeAsync(cluster, Osds - 1);
        await cluster.AskAsync("osd", "purge", $"{id}", "--yes-i-really-mean-it");
        Directory.Delete(Path.Combine(cluster.Folder, string.Create(CultureInfo.InvariantCulture, $"osd.{id}")), recursive: true);
        return await cluster.MakeOsdAsync(id);
    }

    private static Task UntilWholeAsync(RealCluster cluster, int osds = Osds) => cluster.UntilAsync(
        text =>
        {
            var status = JsonElement.Parse(text);
            var groups = status.GetProperty("pgmap").GetProperty("pgs_by_state").EnumerateArray().ToList();
            return status.GetProperty("osdmap").GetProperty("num_up_osds").GetInt32() == osds && groups.Count > 0
                && groups.All(static state =>
                    state.GetProperty("state_name").GetString()!.StartsWith("active+clean", StringComparison.Ordinal));
        },
        $"{osds} OSDs are up and all groups clean",
        "status",
        "-f",
        "json");
}
