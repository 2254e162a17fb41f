using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Snapshots;

/// <summary>
/// A real cluster to take snapshots of: four hosts in two racks, device classes, replicated and erasure-coded pools with objects, upmaps,
/// a file system, and one OSD that is down and in. OSDs 0 to 3 are HDDs. Every name that it chooses contains <see cref="Mark"/>.
/// </summary>
internal sealed class SourceCluster : IAsyncDisposable
{
    public const string Mark = "zebra";
    public const string ReplicatedPool = "zebra_volumes";
    public const string FastPool = "zebra_index";
    public const string ErasurePool = "zebra_archive";
    public const string ReadOnlyId = "snapshot";
    public const int Osds = 8;
    public const int DownOsd = 7;

    private const int ObjectsPerPool = 96;
    private const string Mds = "zebramds";

    private static readonly string[] Classes = ["hdd", "hdd", "hdd", "hdd", "ssd", "ssd", "zebraclass", "ssd"];

    private readonly CancellationToken _token;

    private SourceCluster(RealCluster cluster, CancellationToken token) => (Cluster, _token) = (cluster, token);

    public RealCluster Cluster { get; }

    private string ReadOnlyKeyring => Path.Combine(Cluster.Folder, "snapshot.keyring");

    /// <summary>Skips the test where the release is not installed.</summary>
    public static async Task<SourceCluster> StartAsync(CephRelease release, CancellationToken cancellationToken)
    {
        ClusterFixture.Need(release);
        var plan = new ClusterPlan(release)
        {
            Osds = Osds,
            HasFileSystem = false,
            HasAllModules = false,
            Options = "osd_pool_default_pg_autoscale_mode = off\nmon_osd_down_out_interval = 86400\nosd_max_backfills = 8",
        };
        var source = new SourceCluster(await RealCluster.StartAsync(plan, cancellationToken), cancellationToken);
        try
        {
            await source.BuildAsync();
            return source;
        }
        catch
        {
            await source.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs <c>mgrp snapshot</c> with a read-only key. Returns the file, which is deleted with the cluster.</summary>
    public async Task<string> SnapshotAsync(params string[] options)
    {
        var path = Path.Combine(Cluster.Folder, $"{Guid.NewGuid():N}.snapshot");
        var run = await RunSnapshotAsync(["--id", ReadOnlyId, "-k", ReadOnlyKeyring, "-o", path, .. options]);
        Assert.True(run.ExitCode == 0, run.Everything);
        return path;
    }

    public Task<ToolRun> RunSnapshotAsync(params string[] options) =>
        ToolRun.RunAsync(MgrpProgram.StartInfo(ManagerProcess.Mgrp, ["snapshot", "-c", Cluster.Conf, .. options]), _token);

    /// <summary>Waits until every PG is active, none moves, and all objects are reported.</summary>
    public Task UntilSettledAsync() => Eventually.SeeAsync(
        () => Cluster.AskAsync("pg dump pgs -f json", _token), IsSettled, "all PGs have settled", _token);

    /// <summary>Creates a key, and returns the path of its keyring on this machine.</summary>
    public async Task<string> CreateKeyAsync(string entity, string file, params string[] caps)
    {
        var key = await Cluster.CephAsync(["auth", "get-or-create", entity, .. caps], default, _token);
        Assert.True(key.ExitCode == 0, key.Everything);
        var path = Path.Combine(Cluster.Folder, file);
        await File.WriteAllTextAsync(path, key.Text, _token);
        return path;
    }

    public async Task RunAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            await Cluster.AskAsync(command, _token);
        }
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    private static bool IsSettled(string dump)
    {
        string[] restingStates = ["active", "clean", "undersized", "degraded"];
        var pgs = JsonElement.Parse(dump).GetProperty("pg_stats").EnumerateArray().ToList();
        return pgs.Sum(static pg => pg.GetProperty("stat_sum").GetProperty("num_objects").GetInt32()) >= 3 * ObjectsPerPool
            && pgs.Select(static pg => pg.GetProperty("state").ToString().Split('+'))
                .All(states => states[0] == "active" && states.All(restingStates.Contains));
    }

    private async Task BuildAsync()
    {
        // Not 'balancer off': Debian's ceph-mgr 18.2.7 loads no modules.
        await RunAsync("config set mgr mgr/balancer/active false --force");
        await BuildCrushAsync();
        await BuildPoolsAsync();
        await BuildFileSystemAsync();
        await CreateKeyAsync($"client.{ReadOnlyId}", Path.GetFileName(ReadOnlyKeyring), "mon", "allow r", "mgr", "allow r");
        foreach (var pool in (string[])[ReplicatedPool, FastPool, ErasurePool])
        {
            await RunProgramAsync($"rados -p {pool} bench 60 write -b 65536 -t 4 --max-objects {ObjectsPerPool} --no-cleanup");
        }

        await Cluster.UntilOutputAsync("mds stat", "up:active", _token);
        await UntilSettledAsync();
        await Cluster.KillAsync($"osd.{DownOsd}", _token);
        await RunAsync($"osd down {DownOsd}");
        await Eventually.SeeAsync(
            () => Cluster.AskAsync("pg dump pgs -f json", _token),
            static dump => !JsonElement.Parse(dump).GetProperty("pg_stats").EnumerateArray()
                .SelectMany(static pg => pg.GetProperty("acting").EnumerateArray()).Any(static osd => osd.GetInt32() == DownOsd),
            "no PG reports the OSD that is down",
            _token);
        await UntilSettledAsync();
    }

    private async Task BuildCrushAsync()
    {
        var machine = (await Cluster.AskAsync("osd crush ls default", _token)).Trim();
        await RunAsync($"osd crush rm-device-class {string.Join(' ', Enumerable.Range(0, Osds))}");
        foreach (var osds in Enumerable.Range(0, Osds).GroupBy(static osd => Classes[osd]))
        {
            await RunAsync($"osd crush set-device-class {osds.Key} {string.Join(' ', osds)}");
        }

        for (var osd = 0; osd < Osds; osd++)
        {
            await RunAsync($"osd crush set osd.{osd} 1.0 root=default rack=zebrarack{osd % 4 / 2} host=zebrahost{osd % 4}");
        }

        await RunAsync(
            $"osd crush rm {machine}",
            "osd crush rule create-replicated zebra_on_hdd default host hdd",
            "osd crush rule create-replicated zebra_on_ssd default host ssd",
            "osd erasure-code-profile set zebra_profile k=2 m=1 crush-failure-domain=host");
    }

    private async Task BuildPoolsAsync()
    {
        await RunAsync(
            $"osd pool create {ReplicatedPool} 32 32 replicated zebra_on_hdd --size 3",
            $"osd pool create {FastPool} 8 8 replicated zebra_on_ssd",
            $"osd pool create {ErasurePool} 16 16 erasure zebra_profile",
            $"osd pool application enable {ReplicatedPool} rbd",
            $"osd pool application enable {FastPool} zebraapp",
            $"osd pool application enable {ErasurePool} rgw",
            "osd set-require-min-compat-client luminous");
        for (var at = 0; at < 3; at++)
        {
            var pg = JsonElement.Parse(await Cluster.AskAsync($"osd map {ReplicatedPool} object{at} -f json", _token));
            var up = pg.GetProperty("up").EnumerateArray().Select(static osd => osd.GetInt32()).ToArray();
            await RunAsync($"osd pg-upmap-items {pg.GetProperty("pgid")} {up[^1]} {Enumerable.Range(0, 4).Except(up).Single()}");
        }
    }

    private async Task BuildFileSystemAsync()
    {
        await RunAsync("osd pool create zebra_fsmeta 4 4", "osd pool create zebra_fsdata 4 4", "fs new zebrafs zebra_fsmeta zebra_fsdata");
        await CreateKeyAsync($"mds.{Mds}", "mds.keyring", "mon", "profile mds", "osd", "allow *", "mds", "allow", "mgr", "profile mds");

        // Ceph reports NODE_NAME as the daemon's host name.
        await RunProgramAsync($"env NODE_NAME=zebrahost1 ceph-mds -i {Mds} -k {Cluster.PathInside("mds.keyring")}");
    }

    private async Task RunProgramAsync(string line)
    {
        var words = line.Split(' ');
        var run = await CephRun.RunAsync(Cluster.Inside(words[0], words[1..]), default, _token);
        Assert.True(run.ExitCode == 0, $"{line}: {run.Everything}");
    }
}
