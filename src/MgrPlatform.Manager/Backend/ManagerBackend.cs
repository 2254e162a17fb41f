using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Backend;

/// <summary>The cluster as the module host sees it: the monitors' maps, the daemons' reports, and a way to send commands.</summary>
public sealed class ManagerBackend(
    ClusterIdentity identity, ClusterState state, DaemonStateIndex daemons, ICommandSender sender, TimeProvider time) : IModuleBackend
{
    private static readonly TimeSpan MetadataTimeout = TimeSpan.FromSeconds(2);

    // Guards the state's writes and keeps events in the order of the changes.
    private readonly Lock _gate = new();
    private ImmutableArray<Action<BackendEvent>> _handlers = [];
    private ImmutableDictionary<string, Document> _pinned = [];
    private ImmutableSortedDictionary<string, string> _uris = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
    private ImmutableSortedSet<string> _enabled = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Raised with the complete list of module reports.</summary>
    public event Action<ImmutableArray<ModuleReport>>? ModulesReported;

    /// <summary>Raised with the service URIs of all modules when one of them changes.</summary>
    public event Action<ImmutableSortedDictionary<string, string>>? UrisChanged;

    /// <summary>Raised with the complete list of the modules' cluster clients.</summary>
    public event Action<ImmutableArray<ModuleClient>>? ClientsChanged;

    public ClusterIdentity Identity { get; } = identity;

    /// <summary>Implements <see cref="ConfirmActiveAsync"/>. Without it, this manager is never confirmed.</summary>
    public Func<CancellationToken, Task<uint?>> ActiveCheck { get; init; } = static _ => Task.FromResult<uint?>(null);

    /// <summary>Implements <see cref="PrepareAsync"/>. A manager has all data already.</summary>
    public Func<string, CancellationToken, Task> Preparation { get; init; } = static (_, _) => Task.CompletedTask;

    /// <summary>Implements <see cref="HasMonitorSession"/>.</summary>
    public Func<bool> SessionCheck { get; init; } = static () => false;

    public bool HasMonitorSession => SessionCheck();

    /// <summary>Implements <see cref="OwnAddress"/>.</summary>
    public Func<EntityAddress?> AddressSource { get; init; } = static () => null;

    public ClientAddress? OwnAddress => AsClient(AddressSource());

    /// <summary>Implements <see cref="DescribeCommandsAsync"/>.</summary>
    public Func<CommandTarget, CancellationToken, Task<CommandTable?>> Descriptions { get; init; } =
        static (_, _) => Task.FromResult<CommandTable?>(null);

    /// <summary>Stores keys and options in place of the monitors.</summary>
    public ICommandSender? KeySender { get; init; }

    public HealthRegister Health { get; } = new();

    public ProgressRegister Progress { get; } = new();

    public IReadOnlyCollection<DaemonState> Daemons => daemons.Daemons;

    public long CountersVersion => daemons.Version;

    public IPerfQueries? PerfQueries { get; init; } = daemons.Queries;

    public IPlacement Placement { get; } = CreatePlacement(state, daemons, new OsdSettingsSource(sender, state, daemons, time));

    public ImmutableSortedSet<string> EnabledModules => Volatile.Read(ref _enabled);

    public MonitorKeyStore Keys =>
        field ?? LazyInitializer.EnsureInitialized(ref field, () => new(KeySender ?? sender, Identity.ManagerId, Announce, time));

    public KeySnapshot Options => Keys.Options.Current;

    public KeySnapshot Store => Keys.Store.Current;

    public bool IsEnabledInCluster(string module) => state.MgrMap is { } map && ModuleChoice.Of(map).Contains(module);

    public bool IsMissingOnStandby(string module) =>
        state.MgrMap?.Standbys.Values.Any(standby => standby.AvailableModules.All(available => available.Name != module)) == true;

    public Task PrepareAsync(string name, CancellationToken cancellationToken) => Preparation(name, cancellationToken);

    public Document? FindDocument(string name) =>
        Volatile.Read(ref _pinned).GetValueOrDefault(name)
        ?? (Volatile.Read(ref _pinned).GetValueOrDefault("pg_stats") is { } pgs ? PinnedSelection.Find(name, pgs) : null)
        ?? (name == DaemonStateIndex.HealthMetricsName ? daemons.HealthMetricsDocument() : state.FindDocument(name));

    /// <summary>Overrides a cluster document for modules: for tests on a dev cluster, and for a sidecar's health.</summary>
    /// <param name="replacedVersion">The version that modules get now, which may be that of a document of the module host.</param>
    public void PinDocument(string name, ReadOnlyMemory<byte> json, long replacedVersion) => Change(events =>
    {
        var document = new Document(name, Math.Max(FindDocument(name)?.Version ?? 0, replacedVersion) + 1, () => json);
        Volatile.Write(ref _pinned, _pinned.SetItem(name, document));
        events.Add(new BackendEvent.Notified(name, JsonValue.Create(""), document.Version));
    });

    public DaemonState? FindDaemon(DaemonKey key) => daemons.Find(key);

    public JsonNode? FindCephOption(string name) => ConfigViews.FindTyped(state.Config, name);

    public async Task<ReadOnlyMemory<byte>?> ReadDaemonOptionsAsync(OptionQuery query, CancellationToken cancellationToken)
    {
        // The metadata only refines the result with each daemon's release and host name, so a failure to fetch it is ignored.
        var metadata = PrepareAsync("metadata", cancellationToken).WaitAsync(MetadataTimeout, time, cancellationToken);
        await metadata.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var source = new OsdSettingsSource(sender, state, daemons, time);
        return await new DaemonOptionsDocument(source, state).ReadAsync(query, cancellationToken);
    }

    public IDisposable Subscribe(Action<BackendEvent> handler)
    {
        ImmutableInterlocked.Update(ref _handlers, static (handlers, added) => handlers.Add(added), handler);
        return new Subscription(this, handler);
    }

    /// <summary>Applies an event from the monitors.</summary>
    public void Apply(MonitorEvent monitorEvent) => Change(events => state.Apply(monitorEvent, events));

    /// <summary>Call this when the daemons or their metadata have changed.</summary>
    public void RefreshDaemons() => Change(_ => state.SetDaemons(daemons.Daemons, daemons.ModifiedOptions()));

    public void SetEnabledModules(ImmutableSortedSet<string> modules) => Change(events =>
    {
        if (!modules.SetEquals(_enabled))
        {
            Volatile.Write(ref _enabled, modules);
            events.Add(new BackendEvent.ModulesChanged());
        }
    });

    /// <summary>Announces a change to a document that another component owns.</summary>
    public void Announce(BackendEvent happened) => Change(events => events.Add(happened));

    public Task SetOptionAsync(string key, string? value, CancellationToken cancellationToken) =>
        Keys.Options.SetAsync(key, value, cancellationToken);

    public Task<KeySnapshot> ReadOwnOptionsAsync(CancellationToken cancellationToken) =>
        Keys.ReadOptionsAsync($"mgr.{Identity.ManagerId}", isInherited: false, cancellationToken);

    public Task<KeySnapshot> ReadSharedOptionsAsync(CancellationToken cancellationToken) =>
        Keys.ReadOptionsAsync("mgr", isInherited: true, cancellationToken);

    public Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken) =>
        Keys.Store.SetAsync(key, value, cancellationToken);

    public Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken) =>
        Keys.ReadAsync(prefix, cancellationToken);

    public Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken) => ActiveCheck(cancellationToken);

    public Task<CommandResult> SendCommandAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        sender.SendAsync(target, command, input, cancellationToken);

    public Task<CommandTable?> DescribeCommandsAsync(CommandTarget target, CancellationToken cancellationToken) =>
        Descriptions(target, cancellationToken);

    public void SetHealthChecks(string owner, ImmutableSortedDictionary<string, HealthCheck> checks) =>
        Health.Set($"module {owner}", checks);

    public void UpdateProgress(ProgressEvent progress) => Progress.Update(progress, time.GetUtcNow());

    public void CompleteProgress(string id) => Progress.Complete(id);

    public void ClearProgress(string owner) => Progress.Clear(owner);

    public void WriteClusterLog(ClusterLogEntry entry) => sender.Log(entry);

    public void SetServiceUri(string module, string? uri)
    {
        ImmutableInterlocked.Update(
            ref _uris,
            static (uris, change) => change.uri is null ? uris.Remove(change.module) : uris.SetItem(change.module, change.uri),
            (module, uri));
        UrisChanged?.Invoke(_uris);
    }

    public bool IsDaemonAddress(ClientAddress address)
    {
        var services = state.ServiceMap?.Services.Values.SelectMany(static service => service.Daemons.Values) ?? [];

        // The clients of this manager are those of its modules, which the module host knows.
        var managerClients = state.MgrMap is { } map && map.ActiveName != Identity.ManagerId ? map.ClientAddresses : [];
        return address == OwnAddress
            || services.Any(daemon => AsClient(daemon.Address) == address)
            || managerClients.SelectMany(static client => client.Addresses).Any(other => AsClient(other) == address);
    }

    public void SetClients(ImmutableArray<ModuleClient> clients) => ClientsChanged?.Invoke(clients);

    public bool IsInManagerMap(ClientAddress address) =>
        state.MgrMap is { } map
        && map.ActiveName == Identity.ManagerId
        && map.ClientAddresses.SelectMany(static client => client.Addresses).Any(listed => AsClient(listed) == address);

    public void ReportModules(ImmutableArray<ModuleReport> modules) => ModulesReported?.Invoke(modules);

    private static ClientAddress? AsClient(EntityAddress? address) =>
        address?.EndPoint is { } endPoint ? new ClientAddress(endPoint.Address, address.Nonce) : null;

    private static ClusterPlacement CreatePlacement(ClusterState state, DaemonStateIndex daemons, OsdSettingsSource settings) =>
        new(state.OsdMaps, () => state.Statistics(), () => state.IsStale())
        {
            Settings = () => settings.Current,
            HostnameOf = osd => daemons.Find(new DaemonKey("osd", $"{osd}"))?.Metadata.GetValueOrDefault("hostname"),
            RefreshSettings = settings.RefreshAsync,
            Daemons = () => new ClusterDaemons
            {
                MonMap = state.MonMap,
                FsMap = state.FsMap,
                MonStatus = state.MonStatus,
                Health = state.Health,
                ReadMgrMap = () => state.FindDocument("mgr_map") is { } map ? JsonNode.Parse(map.Json.Span) : null,
                MetadataOf = name => name.Split('.', 2) is [var type, var id] ? daemons.Find(new DaemonKey(type, id))?.Metadata : null,
            },
        };

    private void Change(Action<List<BackendEvent>> change)
    {
        lock (_gate)
        {
            List<BackendEvent> events = [];
            change(events);
            foreach (var happened in events)
            {
                foreach (var handler in _handlers)
                {
                    handler(happened);
                }
            }
        }
    }

    private sealed class Subscription(ManagerBackend backend, Action<BackendEvent> handler) : IDisposable
    {
        public void Dispose() =>
            ImmutableInterlocked.Update(ref backend._handlers, static (handlers, removed) => handlers.Remove(removed), handler);
    }
}
