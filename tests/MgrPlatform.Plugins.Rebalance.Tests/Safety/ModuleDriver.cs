using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>Runs the production module through the runner protocol, as a manager does: its commands, and the steps of its jobs.</summary>
internal sealed class ModuleDriver(SimulatedCluster cluster, SimulatedHost host, MoveAudit audit) : IAsyncDisposable
{
    private ModuleInstance? _instance;

    /// <summary>Starts the module with nothing but its store and its stored jobs, as after a failover.</summary>
    public async Task RestartAsync()
    {
        await DisposeAsync();
        _instance = ModuleInstance.Create(typeof(RebalanceModule), host, new ClusterTime(cluster));
        var options = new { interval = $"{SimulatedCluster.TickTime.TotalSeconds}", max_backfills = $"{audit.MaxBackfills}" };
        await CallAsync("initialize", new { module = "rebalance", mgr_id = "x", options, store = host.Store });
        await _instance.OptionsApplied;
        await CallAsync("start", new { });
    }

    /// <param name="arguments">An object whose properties are the command's arguments.</param>
    public async Task<CommandReply> RunAsync(string subcommand, object? arguments = null)
    {
        var cmd = JsonSerializer.SerializeToNode(arguments ?? new { })!;
        cmd["prefix"] = $"rebalance {subcommand}";
        var result = await CallAsync("command", new { cmd, inbuf = "", session = 1 });
        return new CommandReply((int)result["retval"]!, $"{result["stdout"]}", $"{result["stderr"]}");
    }

    /// <returns>The jobs whose status or message has changed.</returns>
    public async Task<List<StoredJob>> StepDueJobsAsync()
    {
        List<StoredJob> changed = [];
        foreach (var job in host.Jobs.Values.Where(job => !job.IsFinished && job.Due <= cluster.Now).ToList())
        {
            var before = $"{job}";
            job.Apply(await CallAsync("job", new { job = job.ToJson(), cleanup = false }), cluster.Now);
            changed.AddRange($"{job}" == before ? [] : [job]);
        }

        return changed;
    }

    public ValueTask DisposeAsync() => _instance?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<JsonObject> CallAsync(string method, object parameters)
    {
        var result = await _instance!.HandleAsync(method, JsonSerializer.SerializeToElement(parameters), CancellationToken.None);
        host.Flush();
        return result!;
    }

    /// <summary>A delay of the module ends at once, after the OSDs have reported.</summary>
    private sealed class ClusterTime(SimulatedCluster cluster) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => cluster.Now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            cluster.Report();
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
