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
    private const string RookModulePath = "/usr/share/ceph/mgr-rook";

    // The autoscaler still runs and computes its targets. If it acted on them, the managers would handle new maps for many minutes.
    private const string NoAutoscaling = "osd_pool_default_pg_autoscale_mode = off";

    private static readonly string[] RookModules = ["dashboard", "rook"];
    private static readonly string LastOsdIsUp = $"ceph_osd_up{{ceph_daemon=\"osd.{Osds - 1}\"}} 1";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _metricsPort;
    private Process? _manager;

    public static CephInstallation Installation { get; } = CephInstallation.Of(CephRelease.Tentacle);

    public RealCluster Ceph => cluster;

    public ProcessTree Manager => new([_manager!.Id]);

    private string Product => usesMgrp ? "mgrp" : "ceph-mgr";

    private string[] ExtraModules => cluster.Plan.ModulePath == RookModulePath ? RookModules : [];

    /// <param name="kubernetes">If not null, Ceph's dashboard and rook modules are available, and rook uses this API server.</param>
    public static async Task<SmallCluster> CreateAsync(bool usesMgrp, EmptyKubernetes? kubernetes = null)
    {
        if (kubernetes is not null)
        {
            var script = Path.Combine(AppContext.BaseDirectory, "ceph", "other-release.sh");
            await Tool.RunAsync("/bin/bash", [script, "rook", Installation.Root]);
        }

        var plan = new ClusterPlan(Installation.Release)
        {
            Osds = Osds, HasManager = false, HasFileSystem = false, Options = $"{ReleaseModules.ClassFolder}\n{NoAutoscaling}",
            ModulePath = kubernetes is null ? "" : RookModulePath,
        };
        var cluster = await RealCluster.StartAsync(plan, CancellationToken.None);
        await (kubernetes?.WriteKubeConfigAsync(cluster.Folder) ?? Task.CompletedTask);
        return new SmallCluster(cluster, usesMgrp);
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

        // The rook module must find only the mock, even if this benchmark runs in a pod.
        start.Environment["HOME"] = usesMgrp ? cluster.Folder : cluster.PathInside("");
        start.Environment.Remove("KUBECONFIG");
        start.Environment.Remove("POD_NAMESPACE");
        start.RedirectStandardError = true;
        _manager = Tool.Start(start);
        _manager.BeginErrorReadLine();
    }

    public async Task EnablePrometheusAsync()
    {
        _metricsPort = FreePorts.OfKernel(1)[0];
        await AskAsync("config set mgr mgr/prometheus/server_addr 127.0.0.1");
        await AskAsync($"config set mgr mgr/prometheus/server_port {_metricsPort}");
        await AskAsync("mgr module enable prometheus");
        await UntilPageAsync(_metricsPort, "metrics", LastOsdIsUp);
    }

    /// <summary>Enables dashboard, rook and prometheus, and returns when each has served a request.</summary>
    public async Task EnableRookAsync()
    {
        var port = FreePorts.OfKernel(1)[0];
        await AskAsync("config set mgr mgr/dashboard/server_addr 127.0.0.1 --force");
        await AskAsync($"config set mgr mgr/dashboard/server_port {port} --force");
        await AskAsync("config set mgr mgr/dashboard/ssl false --force");
        await AskAsync("config set mgr mgr/orchestrator/orchestrator rook");
        foreach (var module in RookModules)
        {
            await cluster.UntilDoneAsync($"mgr module enable {module}", CancellationToken.None);
        }

        await EnablePrometheusAsync();
        await cluster.UntilDoneAsync("orch ps", CancellationToken.None);
        await UntilPageAsync(port, "", "<cd-root");
    }

    /// <summary>Throws unless the manager returns a page with the OSDs.</summary>
    public Task ScrapeAsync() => RequirePageAsync(_metricsPort, "metrics", LastOsdIsUp);

    /// <summary>Throws if a module has failed, because the manager would then look cheaper than it is.</summary>
    /// <returns>The number of modules that are running.</returns>
    public async Task<int> VerifyModulesAsync()
    {
        await AskAsync("balancer status");
        var health = await AskAsync("health detail");
        if (health.Contains("MGR_", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"{Product} is not healthy: {health}");
        }

        await RequireUnchangedPoolsAsync();
        var listing = JsonElement.Parse(await AskAsync("mgr module ls -f json"));
        var modules = listing.GetProperty("always_on_modules").EnumerateArray()
            .Concat(listing.GetProperty("enabled_modules").EnumerateArray())
            .Select(static name => name.GetString()!)
            .Intersect(Installation.ModuleFiles().Concat(ExtraModules)) // The monitors also enable nvmeof, which Debian does not install.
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

    private async Task RequireUnchangedPoolsAsync()
    {
        foreach (var pool in JsonElement.Parse(await AskAsync("osd pool ls detail -f json")).EnumerateArray())
        {
            if (pool.GetProperty("pg_autoscale_mode").GetString() != "off"
                || pool.GetProperty("pg_num").GetInt32() != pool.GetProperty("pg_num_target").GetInt32())
            {
                throw new InvalidOperationException($"the PG count of a pool may have changed during the measurement: {pool}");
            }
        }
    }

    private ProcessStartInfo MgrpCommand(string data, string keyring)
    {
        var folders = Installation.ModuleFiles().Where(static name => !Path.HasExtension(name));
        var modules = new ReleaseModules(cluster, [.. folders]);
        foreach (var name in ExtraModules)
        {
            File.CreateSymbolicLink(Path.Combine(modules.Folder, name), $"{Installation.Root}{RookModulePath}/{name}");
        }

        return new ProcessStartInfo(Tool.Mgrp,
        [
            "mgr", "run", "--id", "x", "-c", cluster.Conf, "-k", keyring, "--state", Path.Combine(data, "state"),
            "--log-file", Path.Combine(data, "log"), .. modules.Arguments,
        ]);
    }

    private async Task RequirePageAsync(int port, string path, string text)
    {
        string page;
        try
        {
            page = await _http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/{path}"));
        }
        catch (HttpRequestException error)
        {
            throw new InvalidOperationException($"{Product} did not serve /{path}: {error.Message}", error);
        }

        if (!page.Contains(text, StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"the page /{path} of {Product} lacks '{text}'");
        }
    }

    private Task UntilPageAsync(int port, string path, string text) => Tool.UntilAsync(
        async () =>
        {
            await RequirePageAsync(port, path, text);
            return true;
        },
        $"{Product} serves /{path}");

    private Task<string> AskAsync(string command) => cluster.AskAsync(command, CancellationToken.None);
}
