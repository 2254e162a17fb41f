using System.Diagnostics;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Groups;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>A <see cref="ScaleCluster"/> with one ceph-mon and 10,041 PGs, and one manager at a time that runs one module.</summary>
internal sealed class CrowdedCluster(int osds) : IAsyncDisposable
{
    private const int PgsPerPool = (int)PgScene.PgsPerPool;

    private readonly ScaleCluster _cluster = new(
        ComparedCeph.Pacific, new ClusterSize(osds, PgScene.Pools * PgsPerPool) { PgsPerPool = PgsPerPool }, monitors: 1);

    private MgrMap Managers => _cluster.Admin.Monitors.Maps.MgrMap!;

    public static string? FindObstacle() => ComparedCeph.Pacific.FindObstacle() ?? Tool.FindObstacle("crushtool");

    public Task<string> CephAsync(string command) => _cluster.Daemons.AskAsync(command, CancellationToken.None);

    public async Task StartAsync(string module)
    {
        await _cluster.StartAsync();
        await new MonitorSteps(_cluster, new StepMeter(_cluster)).PrepareAsync();
        foreach (var initial in Managers.Modules)
        {
            await CephAsync($"mgr module disable {initial}");
        }

        await CephAsync($"mgr module enable {module} --force");
        await _cluster.SetOptionAsync("mgr", $"mgr/{module}/server_addr", "127.0.0.1");
        await _cluster.SetOptionAsync("mgr", $"mgr/{module}/server_port", $"{FreePorts.OfKernel(1)[0]}");
    }

    /// <summary>Starts a manager, does some work while all OSDs report to it, and kills it.</summary>
    public async Task WithManagerAsync(bool isOurs, Func<Process, Task> work)
    {
        var daemons = _cluster.Daemons;
        var manager = isOurs
            ? await daemons.StartMgrpManagerAsync("x")
            : await daemons.StartCephManagerAsync("x", daemons.LinkModules("modules", ["prometheus", "orchestrator"]));
        await Tool.UntilAsync(() => Task.FromResult(Managers.Available), "the manager is available");
        var load = new OsdLoad(_cluster, Crowd.CountersPerOsd);
        await load.ConnectAsync();
        await load.ReportDuringAsync(() => work(manager));
        if (_cluster.Osds.FirstOrDefault(static osd => osd.WasDropped) is { } dropped)
        {
            throw new InvalidOperationException($"osd.{dropped.Id} lost a session during the measurement");
        }

        await ScaleManager.KillAsync(manager);
        await _cluster.FailManagerAsync();
    }

    public async Task<string> FindServiceAsync(string name)
    {
        await Tool.UntilAsync(() => Task.FromResult(Managers.Services.ContainsKey(name)), $"{name} listens");
        return Managers.Services[name];
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
