using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Storage;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Simulation;

/// <summary>The cluster as one module host sees it, first as a standby and then as the active manager.</summary>
internal sealed class Term(World world, Manager manager) : IModuleBackend
{
    public static readonly TimeSpan YieldInterval = TimeSpan.FromMinutes(10);

    private readonly TaskCompletionSource<bool> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Manager Manager => manager;

    public Ports Ports => field ??= new Ports(world, this);

    public ModuleHost Host { get; set; } = null!;

    /// <summary>The result is true for a failover, and false for an exit.</summary>
    public Task<bool> Ended => _ended.Task;

    public bool IsEnding => Ended.IsCompleted;

    public bool IsActive => world.Monitors.Active == this;

    public TimeSpan? ActiveSince { get; private set; }

    /// <summary>The runs whose librados client is not blocklisted.</summary>
    public List<SimulatedRunner> Clients { get; } = [];

    /// <summary>The module of each hang or crash that was the module's own fault.</summary>
    public List<string> OwnFaults { get; } = [];

    public ImmutableArray<ModuleReport> Reported { get; private set; } = [];

    public ImmutableSortedDictionary<string, HealthCheck> Checks { get; private set; } =
        ImmutableSortedDictionary<string, HealthCheck>.Empty;

    public ClusterIdentity Identity { get; } = new(manager.Name, Guid.Empty, "ceph version 20.2.4", "tentacle");

    public bool HasMonitorSession => !world.Monitors.Outage.IsDown;

    public ImmutableSortedSet<string> EnabledModules => world.Monitors.Enabled;

    public KeySnapshot Store => world.Monitors.Store;

    public KeySnapshot Options => KeySnapshot.Empty;

    public IReadOnlyCollection<DaemonState> Daemons => [];

    public long CountersVersion => 0;

    public IPlacement? Placement => null;

    public IPerfQueries? PerfQueries => null;

    public void Activate()
    {
        world.History.Note($"mgr.{manager.Name} is active");
        ActiveSince = world.Time.Now;
        Host.StartAsync(CancellationToken.None);
    }

    public void End(bool isFailover) => _ended.TrySetResult(isFailover);

    public Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken)
    {
        if (world.Wanted.ContainsKey(key.Split('/')[1]))
        {
            world.History.Acted(RunAfter('@', value));
        }

        return world.Monitors.CommitAsync(() =>
        {
            if (ActiveSince is not null && !IsActive)
            {
                throw new ModuleCallException(-Errno.Stale, "this manager is no longer active");
            }

            world.Monitors.Set(key, value);
        }).WaitAsync(cancellationToken);
    }

    public async Task<CommandResult> SendCommandAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var prefix = (string?)command["prefix"];
        if (prefix == "osd set")
        {
            world.History.Count("commands of constructors");
            world.History.Acted(RunAfter('@', (string?)command["sender"]));
        }

        await world.Monitors.CommitAsync(() =>
        {
            if (prefix == "osd blocklist")
            {
                Clients.Remove(RunAfter('/', (string?)command["addr"]));
            }
            else if (prefix == "mgr fail" && IsActive)
            {
                Yield();
            }
        }).WaitAsync(cancellationToken);
        return CommandResult.Done;
    }

    public IDisposable Subscribe(Action<BackendEvent> handler)
    {
        world.Monitors.Changed += handler;
        return new Lease(() => world.Monitors.Changed -= handler);
    }

    public void ReportModules(ImmutableArray<ModuleReport> modules)
    {
        Reported = modules;
        world.Monitors.UpdateManagerMap();
    }

    public void SetHealthChecks(string owner, ImmutableSortedDictionary<string, HealthCheck> checks) =>
        Checks = owner.Length == 0 ? checks : Checks;

    public Document? FindDocument(string name) => world.Monitors.Documents.Find(name);

    public Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken) => Task.FromResult(Store);

    public Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken) => Task.FromResult<uint?>(IsActive ? 1 : null);

    public DaemonState? FindDaemon(DaemonKey key) => null;

    public JsonNode? FindCephOption(string name) => null;

    public Task SetOptionAsync(string key, string? value, CancellationToken cancellationToken) => throw new NotSupportedException();

    public void UpdateProgress(ProgressEvent progress) => throw new NotSupportedException();

    public void CompleteProgress(string id) => throw new NotSupportedException();

    public void WriteClusterLog(ClusterLogEntry entry) => world.History.Note($"    {entry}");

    public void ClearProgress(string owner)
    {
    }

    public void SetServiceUri(string module, string? uri)
    {
    }

    public void SetClients(ImmutableArray<ModuleClient> clients)
    {
    }

    private void Yield()
    {
        world.History.Count("yields");
        world.History.Require(!(world.Time.Now - manager.YieldedAt < YieldInterval / 2), "failovers loop", $"mgr.{manager.Name}");
        manager.YieldedAt = world.Time.Now;
        world.Monitors.Fail(this);
    }

    /// <summary>Every value that a simulated module sends ends with the ID of its run.</summary>
    private SimulatedRunner RunAfter(char separator, string? text) =>
        world.History.Runs[int.Parse(text!.Split(separator)[^1], CultureInfo.InvariantCulture) - 1];
}
