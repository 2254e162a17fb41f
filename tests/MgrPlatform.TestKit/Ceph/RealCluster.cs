using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.TestKit.Ceph;

/// <summary>
/// Real daemons on loopback, with Ceph's monitors or mgrp's, in a folder of their own. Disposing kills them and deletes the folder.
/// With Ceph's monitors, a guard process does so even when the tests' process is killed.
/// </summary>
public sealed partial class RealCluster : IAsyncDisposable
{
    // A range that nothing else here uses, below the ephemeral port range.
    private const int FirstPort = 30000;
    private const int PortCount = 1000;
    private const int Attempts = 3;
    private const int LastLines = 20;

    /// <summary>What a ceph-mgr loads that is not asked for more: all of them take it six times as long to start.</summary>
    public const string FewModules = "balancer pg_autoscaler progress status";

    private readonly CephInstallation _installation;
    private readonly string _name = $"mgrp-ceph-{Guid.NewGuid():N}"[..18];
    private MgrpMonitors? _mgrpMonitors;

    private RealCluster(ClusterPlan plan, CephInstallation installation)
    {
        (Plan, _installation) = (plan, installation);
        Folder = installation.IsChroot ? $"{installation.Root}/root/{_name}" : Path.Combine(Path.GetTempPath(), _name);
    }

    public ClusterPlan Plan { get; }

    /// <summary>Where its files are, seen from this machine.</summary>
    public string Folder { get; }

    /// <summary>A configuration for programs of this machine.</summary>
    public string Conf => Path.Combine(Folder, HasMgrpMonitors ? "ceph.conf" : "host.conf");

    public string Keyring => Path.Combine(Folder, "keyring");

    public string Fsid { get; private set; } = "";

    public bool HasMgrpMonitors => _mgrpMonitors is not null;

    public MgrpMonitors Monitors => _mgrpMonitors ?? throw new InvalidOperationException("this cluster has Ceph's monitors");

    /// <summary>The mgrp monitors, and the daemons that were added after the start. Their names are like <c>osd.1</c>.</summary>
    public ChildProcesses Children { get; } = new();

    /// <summary>The recent output of the <see cref="Children"/>.</summary>
    public string Log => Children.Log.ToString();

    /// <summary>Of the monitors that the cluster started with, in the order of their names.</summary>
    public IReadOnlyList<int> MonitorProcessIds => [.. Enumerable.Range(0, Plan.Monitors)
        .Select(static index => $"mon.{MonitorName(index)}")
        .Select(daemon => HasMgrpMonitors ? Children[daemon].Id : ReadPidFile(daemon))];

    private string FolderInside => _installation.IsChroot ? $"/root/{_name}" : Folder;

    private static string Script(string name) => Path.Combine(AppContext.BaseDirectory, "ceph", name);

    public static string MonitorName(int index) => $"{(char)('a' + index)}";

    /// <summary>Starts mgrp monitors and waits for their quorum. This needs no Ceph; daemons that are added later are the host's.</summary>
    public static async Task<RealCluster> StartAsync(MgrpMonitorPlan monitors)
    {
        var plan = ClusterPlan.OfMonitors(CephRelease.Pacific, monitors.Count);
        var cluster = new RealCluster(plan, CephInstallation.Of(plan.Release)) { Fsid = $"{Guid.NewGuid()}" };
        cluster._mgrpMonitors = new MgrpMonitors(cluster, monitors);
        try
        {
            Directory.CreateDirectory(cluster.Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            await cluster.Monitors.StartAllAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts Ceph's daemons, and waits until the cluster is clean.</summary>
    /// <exception cref="InvalidOperationException">It did not start; the message has what was said.</exception>
    public static async Task<RealCluster> StartAsync(ClusterPlan plan, CancellationToken cancellationToken)
    {
        var installation = CephInstallation.Of(plan.Release);
        if (installation.FindObstacle() is { } obstacle)
        {
            throw new InvalidOperationException(obstacle);
        }

        for (var attempt = 1; ; attempt++)
        {
            var cluster = new RealCluster(plan, installation);
            try
            {
                await cluster.UpAsync(cancellationToken);
                return cluster;
            }
            catch (InvalidOperationException) when (attempt < Attempts)
            {
                await cluster.DisposeAsync(); // Most likely somebody took the port between our look and the monitor's.
            }
            catch
            {
                await cluster.DisposeAsync();
                throw;
            }
        }
    }

    /// <summary>Connects mgrp's client as client.admin.</summary>
    /// <param name="monitor">The monitor to connect to first; null for any.</param>
    public Task<QuorumClient> ConnectAsync(string? monitor = null) => QuorumClient.ConnectAsync(
        Conf, options => monitor is null ? options : options with { Seeds = [options.Seeds[monitor[0] - 'a']], HuntParallel = 1 });

    /// <summary>Runs Ceph's CLI of this cluster's release as client.admin.</summary>
    public Task<CephRun> CephAsync(IEnumerable<string> words, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        CephCli.RunAsync(_installation, PathInside("ceph.conf"), words, input, cancellationToken);

    /// <inheritdoc cref="CephAsync(IEnumerable{string}, ReadOnlyMemory{byte}, CancellationToken)"/>
    public Task<CephRun> CephAsync(string words, CancellationToken cancellationToken) =>
        CephAsync(words.Split(' '), default, cancellationToken);

    /// <summary>Runs Ceph's CLI, which must succeed.</summary>
    /// <returns>What it printed.</returns>
    public async Task<string> AskAsync(string words, CancellationToken cancellationToken) =>
        (await CephAsync(words, cancellationToken)).RequireSuccess($"ceph {words}");

    /// <summary>Retries Ceph's CLI until it succeeds, because a module may still be loading.</summary>
    public Task<CephRun> UntilDoneAsync(string words, CancellationToken cancellationToken) => Eventually.SeeAsync(
        () => CephAsync(words, cancellationToken), static run => run.ExitCode == 0, $"'{words}' succeeds", cancellationToken);

    /// <summary>Retries Ceph's CLI until its output matches a regular expression.</summary>
    public Task<string> UntilOutputAsync(string words, string pattern, CancellationToken cancellationToken) => Eventually.SeeAsync(
        async () => await CephAsync(words, cancellationToken) is var run && run.ExitCode == 0 ? run.Text : run.Everything,
        text => Regex.IsMatch(text, pattern, RegexOptions.Singleline),
        $"'{words}' says /{pattern}/",
        cancellationToken);

    /// <summary>Any program of this cluster's release, with the cluster's configuration.</summary>
    public ProcessStartInfo Inside(string program, IEnumerable<string> arguments)
    {
        if (_installation.IsChroot)
        {
            return new ProcessStartInfo(
                "chroot", [_installation.Root, "env", $"CEPH_CONF={FolderInside}/ceph.conf", program, .. arguments]);
        }

        var info = new ProcessStartInfo(program, arguments);
        info.Environment["CEPH_CONF"] = Path.Combine(Folder, "ceph.conf");
        return info;
    }

    /// <summary>A file's path as the cluster's own programs know it.</summary>
    /// <param name="name">Of a file in <see cref="Folder"/>.</param>
    public string PathInside(string name) => $"{FolderInside}/{name}";

    /// <summary>
    /// Writes one more configuration into the folder: the cluster's, and these lines of <c>[global]</c> in front of what they repeat.
    /// </summary>
    /// <returns>Its path, for programs of this machine.</returns>
    public async Task<string> WriteConfAsync(string name, string lines, CancellationToken cancellationToken)
    {
        var text = (await File.ReadAllTextAsync(Path.Combine(Folder, "ceph.conf"), cancellationToken))
            .Replace(FolderInside, Folder, StringComparison.Ordinal);
        var path = Path.Combine(Folder, name);
        await File.WriteAllTextAsync(path, text.Replace("[mon]\n", $"{lines}\n[mon]\n", StringComparison.Ordinal), cancellationToken);
        return path;
    }

    /// <summary>Ends one daemon (<c>osd.1</c>) as a crash would, and waits until it is gone.</summary>
    public async Task KillAsync(string daemon, CancellationToken cancellationToken)
    {
        using var process = Process.GetProcessById(ReadPidFile(daemon));
        process.Kill();
        await process.WaitForExitAsync(cancellationToken);
        File.Delete(PidFile(daemon));
    }

    /// <summary>Starts a daemon (<c>osd.1</c>) that ran before.</summary>
    public async Task StartDaemonAsync(string daemon, CancellationToken cancellationToken)
    {
        var (type, id) = (daemon.Split('.')[0], daemon.Split('.')[1]);
        string[] key = type == "mon" ? [] : ["-k", PathInside($"{daemon}/keyring")];
        var run = await CephRun.RunAsync(Inside($"ceph-{type}", ["-i", id, .. key]), default, cancellationToken);
        run.RequireSuccess($"{daemon} does not start");
    }

    /// <summary>
    /// Waits until all OSDs are up, all placement groups clean, the manager available and the file system active, as far as there are any.
    /// </summary>
    public async Task UntilCleanAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Eventually.SeeAsync(
                () => AskAsync("status -f json", cancellationToken), IsClean, "the cluster is clean", cancellationToken);
        }
        catch (TimeoutException error)
        {
            var last = Directory.GetFiles(Folder, "osd.*.log").Concat(Directory.GetFiles(Folder, "mgr.*.log")).Order(StringComparer.Ordinal)
                .SelectMany(static log => File.ReadLines(log).TakeLast(LastLines).Prepend(Path.GetFileName(log)));
            throw new TimeoutException($"{error.Message}\n{string.Join('\n', last)}", error);
        }
    }

    /// <summary>
    /// For what is compared with a later time: the manager has made its own pool, which it does when it gets to it, and itself sees all
    /// groups of all pools clean. What the monitors tell of them is seconds older.
    /// </summary>
    public async Task UntilSettledAsync(CancellationToken cancellationToken)
    {
        // Debian's ceph-mgr 18.2.7 cannot load its modules as they are installed, and so makes no pool.
        if (Plan is not { Release: CephRelease.Reef, ModulePath: "" })
        {
            await DeviceHealthPool.UntilMadeAsync(Plan.Release, words => AskAsync(words, cancellationToken), cancellationToken);
        }

        await Eventually.SeeAsync(
            async () => (Pools: await AskAsync("osd pool ls detail -f json", cancellationToken),
                Pgs: await AskAsync("pg stat", cancellationToken)),
            seen => JsonElement.Parse(seen.Pools).EnumerateArray().ToArray() is var pools
                && pools.All(static pool => pool.GetProperty("application_metadata").GetPropertyCount() > 0)
                && pools.Sum(static pool => pool.GetProperty("pg_num").GetInt32()) is var groups
                && seen.Pgs.StartsWith($"{groups} pgs: {groups} active+clean;", StringComparison.Ordinal),
            "each pool has its application, and all groups are clean",
            cancellationToken);
        await UntilCleanAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await Children.DisposeAsync();
        foreach (var copy in _copies)
        {
            Directory.Delete(copy, recursive: true);
        }

        _copies.Clear();
        if (!Directory.Exists(Folder))
        {
            return;
        }

        if (!HasMgrpMonitors)
        {
            await ToolRun.RunAsync(new ProcessStartInfo("/bin/bash", [Script("real-cluster.sh"), "down", Folder]), CancellationToken.None);
        }

        Directory.Delete(Folder, recursive: true);
    }

    private string PidFile(string daemon) => Path.Combine(Folder, $"{daemon}.pid");

    private int ReadPidFile(string daemon) => int.Parse(File.ReadAllText(PidFile(daemon)), CultureInfo.InvariantCulture);

    private async Task UpAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Folder);
        StartGuard();
        string[] where = _installation.IsChroot
            ? [Script("other-release.sh"), "up", _installation.Root, _name]
            : [Script("real-cluster.sh"), "up", Folder];
        var port = FreePorts.InARow(2 * Plan.Monitors, FirstPort, PortCount, step: 2);
        var info = new ProcessStartInfo("/bin/bash", [.. where, $"{port}", $"{Plan.Osds}"]);
        info.Environment["MONS"] = $"{Plan.Monitors}";
        info.Environment["AUTH"] = Plan.HasCephx ? "cephx" : "none";
        info.Environment["MS_MODE"] = Plan.Mode;
        info.Environment["MGR_MODULE_PATH"] = Plan.ModulePath;
        info.Environment["MGR_MODULES"] = Plan.HasAllModules ? "" : FewModules;
        info.Environment["GLOBAL_LINES"] = Plan.Options;
        info.Environment["BLUESTORE"] = $"{Plan.BlueStoreDbs}";
        info.Environment["NO_MGR"] = Plan.HasManager ? "" : "1";
        info.Environment["NO_MDS"] = Plan.HasFileSystem ? "" : "1";
        var run = await ToolRun.RunAsync(info, cancellationToken);
        if (run.ExitCode != 0)
        {
            throw new InvalidOperationException($"no cluster {Plan}: {run.Everything}");
        }

        await WriteConfAsync("host.conf", "", cancellationToken);
        Fsid = (await AskAsync("fsid", cancellationToken)).Trim();
        await UntilCleanAsync(cancellationToken);
    }

    /// <summary>Detached from our streams, so that nobody waits for it.</summary>
    private void StartGuard()
    {
        string[] words = [Script("real-cluster.sh"), Folder, $"{Environment.ProcessId}"];
        using var starter = Process.Start(
            "/bin/bash", ["-c", "setsid /bin/bash \"$0\" guard \"$1\" \"$2\" >/dev/null 2>&1 </dev/null &", .. words]);
        starter.WaitForExit();
    }

    private bool IsClean(string status)
    {
        var json = JsonElement.Parse(status);
        if (json.GetProperty("quorum").GetArrayLength() != Plan.Monitors)
        {
            return false;
        }

        if (!Plan.HasManager)
        {
            return true;
        }

        var placement = json.GetProperty("pgmap");
        var states = placement.GetProperty("pgs_by_state")
            .EnumerateArray()
            .Select(static state => state.GetProperty("state_name").GetString());
        return json.GetProperty("mgrmap").GetProperty("available").GetBoolean()
            && json.GetProperty("osdmap").GetProperty("num_up_osds").GetInt32() == Plan.Osds
            && placement.GetProperty("num_pgs").GetInt32() >= (Plan.HasFileSystem ? 16 : 0)
            && states.All(static state => state == "active+clean")
            && (!Plan.HasFileSystem || json.GetProperty("fsmap").GetProperty("by_rank").EnumerateArray()
                .Any(static rank => rank.GetProperty("status").GetString() == "up:active"));
    }
}
