using System.Diagnostics;
using System.Text.Json;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The manager of a simulated cluster: ceph-mgr or mgrp, in both cases with Ceph's own modules.</summary>
internal sealed class ScaleManager : IAsyncDisposable
{
    private readonly ScaleCluster _cluster;
    private readonly Process _process;

    private ScaleManager(ScaleCluster cluster, Process process, int metricsPort)
    {
        _cluster = cluster;
        _process = process;
        Processes = new ProcessTree([process.Id]);
        Metrics = new Uri($"http://127.0.0.1:{metricsPort}/metrics");
    }

    public ProcessTree Processes { get; }

    public Uri Metrics { get; }

    public static async Task<ScaleManager> StartAsync(ScaleCluster cluster)
    {
        // These two would change the cluster at a different moment in each run.
        await cluster.SetOptionAsync("mgr", "mgr/balancer/active", "false");
        await cluster.SetOptionAsync("mgr", "mgr/devicehealth/enable_monitoring", "false");
        var metricsPort = FreePorts.OfKernel(1)[0];
        await cluster.SetOptionAsync("mgr", "mgr/prometheus/server_addr", "127.0.0.1");
        await cluster.SetOptionAsync("mgr", "mgr/prometheus/server_port", $"{metricsPort}");

        // Ceph 16.2 enables these by default. Ceph 20.2 has no restful module.
        string[] defaults = ["iostat", "nfs", "restful"];
        foreach (var module in defaults.Intersect((cluster.Ceph ?? ComparedCeph.Pacific).ModuleFiles()))
        {
            await cluster.MonitorAsync(new { prefix = "mgr module enable", module, force = "--force" });
        }

        var daemons = cluster.Daemons;
        var process = cluster.Ceph is not null
            ? await daemons.StartCephManagerAsync("x")
            : await daemons.StartMgrpManagerAsync("x", [
                "--address", "127.0.0.1", "--log-file", Path.Combine(daemons.Folder, "mgr.x.log"),
                "--plugin-path", Path.Combine(Path.GetDirectoryName(Tool.Mgrp)!, "plugins", "prometheus"), // Instead of Ceph's.
                "--plugin-path", ComparedCeph.ModuleDirectory, "--python", "/usr/bin/python3",
            ]);
        await Console.Error.WriteLineAsync($"manager PID {process.Id}, configuration {daemons.Conf}");
        return new ScaleManager(cluster, process, metricsPort);
    }

    public Task UntilReadyAsync() => Tool.UntilAsync(
        async () =>
        {
            if (_process.HasExited)
            {
                throw new IOException($"the manager exited with {_process.ExitCode}");
            }

            if (_cluster.Admin.Monitors.Maps.MgrMap is not { Available: true })
            {
                return false;
            }

            await _cluster.ManagerAsync(new { prefix = "balancer status" });
            await _cluster.ManagerAsync(new { prefix = "progress json" });
            return true;
        },
        "the manager's modules reply");

    /// <summary>Only for mgrp, which restarts a module that crashes or exceeds a limit.</summary>
    public async Task<long> CountModuleRestartsAsync()
    {
        using var modules = JsonDocument.Parse((await _cluster.ManagerAsync(new { prefix = "module ls", format = "json" })).OutputText);
        return modules.RootElement.EnumerateArray().Sum(static module => module.GetProperty("restarts").GetInt64());
    }

    /// <summary>Also deletes the documents that a killed mgrp leaves behind.</summary>
    public static async Task KillAsync(Process manager)
    {
        manager.Kill(entireProcessTree: true);
        await manager.WaitForExitAsync();
        foreach (var folder in Directory.GetDirectories("/dev/shm", $"mgrp-{manager.Id}-*"))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    public ValueTask DisposeAsync() => new(KillAsync(_process));
}
