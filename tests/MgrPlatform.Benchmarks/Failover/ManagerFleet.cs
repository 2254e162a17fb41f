using System.Diagnostics;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.Client;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Benchmarks.Failover;

/// <summary>mgrp managers in a cluster, which this object owns. Each start of a manager has its own log.</summary>
internal sealed class ManagerFleet(RealCluster cluster) : IAsyncDisposable
{
    private const string ReadyLine = "is ready for failover";
    private const int LinesKept = 1000;
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    private readonly Dictionary<string, ProcessLog> _logs = new(StringComparer.Ordinal);
    private QuorumClient? _client;

    /// <summary>A client that follows the mgrmap.</summary>
    public ClusterClient Client => _client?.Client ?? throw new InvalidOperationException("not started");

    public MgrMap Map => Client.Monitors.Maps.MgrMap ?? new MgrMap();

    /// <summary>A plugin path of all managers, if it exists when they start.</summary>
    public string Plugins => Path.Combine(cluster.Folder, "plugins");

    /// <summary>The monitors, the managers and their modules.</summary>
    public ProcessTree Processes => new([.. cluster.MonitorProcessIds, .. _logs.Keys.Select(name => cluster.Children[$"mgr.{name}"].Id)]);

    /// <summary>Starts three mgrp monitors, and no manager yet.</summary>
    public static async Task<ManagerFleet> CreateAsync() => new(await BenchCluster.StartAsync(ceph: null, monitors: 3));

    public async Task StartAsync(IEnumerable<string> names, IEnumerable<string> modules)
    {
        _client = await QuorumClient.ConnectAsync(cluster.Conf, static options => options with { Subscriptions = ["mgrmap"] });

        // Two managers share this machine, and other tests do, too: any free port.
        await _client.RunAsync(new { prefix = "config set", who = "mgr", name = "mgr/rest/server_port", value = "0", force = true });
        foreach (var module in modules)
        {
            await _client.RunAsync(new { prefix = "mgr module enable", module, force = "--force" });
        }

        foreach (var name in names)
        {
            await StartAsync(name);
        }

        await UntilAsync(static map => map.Available, "a manager is available");
    }

    /// <summary>Starts a manager; it stands by, or becomes active when there is no other.</summary>
    public async Task StartAsync(string name)
    {
        var setup = await cluster.PrepareMgrpManagerAsync(name);
        string[] plugins = Directory.Exists(Plugins) ? ["--plugin-path", Plugins] : [];
        _logs[name] = new ProcessLog(LinesKept);
        cluster.Children.Add($"mgr.{name}", _logs[name].Start(new ProcessStartInfo(Tool.Mgrp, [.. setup.Arguments, .. plugins]), name));
    }

    /// <summary>The manager stands by, and has loaded what it keeps warm.</summary>
    public async Task UntilReadyAsync(string name)
    {
        await UntilAsync(map => map.Standbys.Values.Any(standby => standby.Name == name), $"mgr.{name} stands by");
        await Eventually.SeeAsync(
            () => _logs[name], log => log.Count(name, ReadyLine) > 0, $"mgr.{name} {ReadyLine}", CancellationToken.None);
    }

    public string LogOf(string name) => _logs[name].ToString();

    /// <summary>SIGKILL.</summary>
    public Task KillAsync(string name) => cluster.Children.KillAsync($"mgr.{name}");

    public async Task<MgrMap> UntilAsync(Func<MgrMap, bool> condition, string what)
    {
        using var limit = new CancellationTokenSource(WaitTimeout);
        try
        {
            return await Client.Monitors.WhenAsync(maps => maps.MgrMap is { } map && condition(map) ? map : null, limit.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"after {WaitTimeout.TotalSeconds:0} s still not: {what}.\n{string.Join('\n', _logs.Values)}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_client?.DisposeAsync() ?? ValueTask.CompletedTask);
        await cluster.DisposeAsync();
    }
}
