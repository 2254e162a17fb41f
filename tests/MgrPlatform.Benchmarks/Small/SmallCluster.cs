using System.Diagnostics;
using System.Text.Json;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>Ceph 20.2 with six real OSDs, a pool and the default modules, under ceph-mgr or mgrp.</summary>
internal sealed class SmallCluster(RealCluster cluster, bool usesMgrp) : IAsyncDisposable
{
    private const int Osds = 6;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _metricsPort;
    private Process? _manager;

    public static CephInstallation Installation { get; } = CephInstallation.Of(CephRelease.Tentacle);

    public RealCluster Ceph => cluster;

    public ProcessTree Manager => new([_manager!.Id]);

    public static async Task<SmallCluster> CreateAsync(bool usesMgrp)
    {
        var plan = new ClusterPlan(Installation.Release)
        {
            Osds = Osds, HasManager = false, HasFileSystem = false, Options = ReleaseModules.ClassFolder,
        };
        return new SmallCluster(await RealCluster.StartAsync(plan, CancellationToken.None), usesMgrp);
    }

    /// <summary>Throws unless the JSON output of mgrp's <c>module ls</c> shows these modules as running and never restarted.</summary>
    public static void RequireRunning(string listing, IEnumerable<string> modules)
    {
        var states = JsonElement.Parse(listing).EnumerateArray().ToDictionary(static module => module.GetProperty("name").GetString()!);
        foreach (var name in modules)
        {
            if (!states.TryGetValue(name, out var module)
                || module.GetProperty("state").GetString() != "running"
                || module.GetProperty("restarts").GetInt32() > 0)
            {
                throw new InvalidOperationException($"module {name} is not running, or was restarted: {module}");
            }
        }
    }

    /// <summary>Returns when devicehealth has created its pool and all PGs are clean.</summary>
    public async Task StartManagerAsync()
    {
        await AskAsync("osd pool create rbd 32");
        await AskAsync("osd pool application enable rbd rbd");
        var data = Directory.CreateDirectory(Path.Combine(cluster.Folder, "mgr.x")).FullName;
        var keyring = Path.Combine(data, "keyring");
        string[] caps = ["mon", "allow profile mgr", "osd", "allow *", "mds", "allow *"];
        await Tool.RunAsync(Tool.Mgrp, ["ceph", "-c", cluster.Conf, "auth", "get-or-create", "mgr.x", .. caps, "-o", keyring]);
        File.SetUnixFileMode(keyring, UnixFileMode.UserRead | UnixFileMode.UserWrite);

        var start = usesMgrp
            ? MgrpCommand(data, keyring)
            : cluster.Inside("ceph-mgr", ["-f", "-i", "x", "-k", cluster.PathInside("mgr.x/keyring")]);
        start.RedirectStandardError = true;
        _manager = Tool.Start(start);
        _manager.BeginErrorReadLine();
        await cluster.UntilSettledAsync(CancellationToken.None);
    }

    public async Task EnablePrometheusAsync()
    {
        _metricsPort = FreePorts.OfKernel(1)[0];
        await AskAsync("config set mgr mgr/prometheus/server_addr 127.0.0.1");
        await AskAsync($"config set mgr mgr/prometheus/server_port {_metricsPort}");
        await AskAsync("mgr module enable prometheus");
        await Tool.UntilAsync(TryScrapeAsync, "/metrics has the OSDs");
    }

    /// <returns>Whether the manager returned a page with the OSDs.</returns>
    public async Task<bool> TryScrapeAsync()
    {
        try
        {
            var page = await _http.GetStringAsync(new Uri($"http://127.0.0.1:{_metricsPort}/metrics"));
            return page.Contains($"ceph_osd_up{{ceph_daemon=\"osd.{Osds - 1}\"}} 1", StringComparison.Ordinal);
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    /// <summary>Throws if a module has failed, because the manager would then look cheaper than it is.</summary>
    /// <returns>The number of modules that are running.</returns>
    public async Task<int> VerifyModulesAsync()
    {
        await AskAsync("balancer status");
        var health = await AskAsync("health detail");
        if (health.Contains("MGR_", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"{(usesMgrp ? "mgrp" : "ceph-mgr")} is not healthy: {health}");
        }

        var listing = JsonElement.Parse(await AskAsync("mgr module ls -f json"));
        var modules = listing.GetProperty("always_on_modules").EnumerateArray()
            .Concat(listing.GetProperty("enabled_modules").EnumerateArray())
            .Select(static name => name.GetString()!)
            .Intersect(Installation.ModuleFiles()) // The monitors also enable nvmeof, which Debian does not install.
            .ToList();
        if (usesMgrp)
        {
            RequireRunning(await AskAsync("module ls -f json"), modules);
        }

        return modules.Count;
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_manager is not null)
        {
            await ScaleManager.KillAsync(_manager);
            _manager.Dispose();
        }

        await cluster.DisposeAsync();
    }

    private ProcessStartInfo MgrpCommand(string data, string keyring)
    {
        // Without Ceph's prometheus module, mgrp uses its bundled one.
        var folders = Installation.ModuleFiles().Where(static name => !Path.HasExtension(name) && name != "prometheus");
        return new ProcessStartInfo(Tool.Mgrp,
        [
            "mgr", "run", "--id", "x", "-c", cluster.Conf, "-k", keyring, "--state", Path.Combine(data, "state"),
            "--log-file", Path.Combine(data, "log"), .. new ReleaseModules(cluster, [.. folders]).Arguments,
        ]);
    }

    private Task<string> AskAsync(string command) => cluster.AskAsync(command, CancellationToken.None);
}
