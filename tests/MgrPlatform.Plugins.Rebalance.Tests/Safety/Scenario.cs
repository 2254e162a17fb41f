using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>One seed's cluster with the module, and the faults that strike while its jobs run.</summary>
internal sealed class Scenario : IAsyncDisposable
{
    private const int MaxTicks = 3000;
    private const int TicksPerBackfill = 2;

    private static readonly string[] Flags = ["norebalance", "nobackfill", "norecover"];

    private readonly SimulatedHost _host;
    private readonly ModuleDriver _module;
    private readonly DateTimeOffset _start;
    private string? _flag;

    private Scenario(int seed)
    {
        Random = new Random(seed);
        Cluster = new SimulatedCluster(Random);
        Audit = new MoveAudit(Cluster) { MaxBackfills = Random.Next(1, 4) };
        _host = new SimulatedHost(Cluster, Audit, Random);
        _module = new ModuleDriver(Cluster, _host, Audit);
        _start = Cluster.Now;
    }

    public Random Random { get; }

    public SimulatedCluster Cluster { get; }

    public MoveAudit Audit { get; }

    public ClusterModel Model => Cluster.Model;

    public IEnumerable<StoredJob> Jobs => _host.Jobs.Values;

    /// <param name="fullest">The utilization of the fullest OSD.</param>
    public static async Task<Scenario> StartAsync(int seed, double fullest)
    {
        var scenario = new Scenario(seed);
        scenario.Cluster.Fill(fullest);
        var largest = scenario.Model.Pgs.Max(static pg => pg.Footprint.Used);
        scenario.Model.BackfillSpeed = largest / (TicksPerBackfill * SimulatedCluster.TickTime.TotalSeconds);
        scenario.SlowDeletion(scenario.Random.Next(2, 8));
        await scenario._module.RestartAsync();
        return scenario;
    }

    /// <param name="factor">How much longer the deletion of a copy takes than its backfill.</param>
    public void SlowDeletion(double factor) => Model.DeletionSpeed = Model.BackfillSpeed / factor;

    public async Task<CommandReply> TryAsync(string subcommand, object? arguments = null)
    {
        var reply = await _module.RunAsync(subcommand, arguments);
        Log($"rebalance {subcommand}: {reply.Code} {(subcommand == "plan" ? "" : reply.Output.Trim())} {reply.Status}");
        return reply;
    }

    public async Task<string> RunAsync(string subcommand, object? arguments = null)
    {
        var reply = await TryAsync(subcommand, arguments);
        Assert.True(reply.IsSuccess, reply.Status);
        return reply.Output;
    }

    public async Task<JsonNode> PlanAsync() => JsonNode.Parse(await RunAsync("plan", new { format = "json" }))!;

    /// <summary>Runs an operator's Ceph command.</summary>
    public void Ceph(string prefix, object arguments)
    {
        Log($"{prefix} {JsonSerializer.Serialize(arguments)}");
        Cluster.Run(prefix, arguments);
    }

    public async Task TickAsync()
    {
        Cluster.Tick();
        (await _module.StepDueJobsAsync()).ForEach(job => Log($"{job}"));
    }

    /// <summary>Lets time pass with flags, failovers and monitor errors, all of which have ended afterwards.</summary>
    public async Task DisturbAsync(int ticks)
    {
        for (var tick = 0; tick < ticks; tick++)
        {
            // Each run has a flag early, while moves are left to start.
            await InjectAsync(tick == 1 ? 0 : Random.Next(16));
            await TickAsync();
        }

        _host.ErrorRate = 0;
        SetFlag(null);
    }

    /// <summary>Lets time pass until the condition holds.</summary>
    public async Task UntilAsync(string awaited, Func<bool> isReached)
    {
        for (var tick = 0; !isReached(); tick++)
        {
            Assert.True(tick < MaxTicks, $"after {MaxTicks} minutes, still waiting until {awaited}; {string.Join("; ", Jobs)}");
            await TickAsync();
        }
    }

    public Task UntilDoneAsync() => UntilAsync("the jobs are done", () => Jobs.All(static job => job.IsFinished));

    public async Task UntilDoneOrBlockedAsync()
    {
        await UntilAsync("the jobs are done or blocked", () => Jobs.All(static job => job.Status != "running"));
        Assert.All(Jobs, static job => Assert.NotEmpty(job.Message));
    }

    public ValueTask DisposeAsync() => _module.DisposeAsync();

    private async Task InjectAsync(int fault)
    {
        switch (fault)
        {
            case 0:
                SetFlag(Flags[Random.Next(Flags.Length)]);
                break;
            case 1 or 2 or 3:
                SetFlag(null);
                break;
            case 4:
                Log("failover");
                await _module.RestartAsync();
                break;
            case 5:
                _host.ErrorRate = 0.5 - _host.ErrorRate;
                Log($"monitor error rate {_host.ErrorRate}");
                break;
            default:
                break;
        }
    }

    private void SetFlag(string? flag)
    {
        if (_flag is not null)
        {
            Ceph("osd unset", new { key = _flag });
        }

        _flag = flag;
        if (flag is not null)
        {
            Ceph("osd set", new { key = flag });
        }
    }

    private void Log(string line) =>
        TestContext.Current.TestOutputHelper?.WriteLine($"{(Cluster.Now - _start).TotalMinutes,5} min: {line}");
}
