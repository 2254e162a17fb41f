using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>
/// All that the module host knows of a cluster. The manager daemon implements it.
/// Reads are snapshots, safe from any thread and cheap; writes complete when they are durable.
/// </summary>
public interface IModuleBackend : IClusterStore
{
    ClusterIdentity Identity { get; }

    /// <summary>False while the session with the monitors is lost. A file has none to lose.</summary>
    bool HasMonitorSession => true;

    /// <summary>Await it before reading data for a module. A sidecar fetches statistics and metadata only on demand.</summary>
    /// <param name="name">A document, or <c>counters</c>, <c>metadata</c>, <c>servers</c> or <c>daemon_status</c>.</param>
    /// <exception cref="PluginSdk.ModuleCallException">This backend cannot get the data.</exception>
    Task PrepareAsync(string name, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The current version of a document (<c>osd_map</c>, <c>health</c> …), or null when there is none of that name.</summary>
    Document? FindDocument(string name);

    /// <summary>The JSON of the document <c>daemon_options</c>, or null when the backend has no OSD map.</summary>
    /// <exception cref="PluginSdk.ModuleCallException">The monitors did not respond.</exception>
    Task<ReadOnlyMemory<byte>?> ReadDaemonOptionsAsync(OptionQuery query, CancellationToken cancellationToken) =>
        Task.FromResult<ReadOnlyMemory<byte>?>(null);

    /// <summary>
    /// Calls <paramref name="handler"/> for every later event, in order, on the backend's thread. It must only queue the event.
    /// </summary>
    IDisposable Subscribe(Action<BackendEvent> handler);

    /// <summary>Every daemon that has reported, with metadata and counters.</summary>
    IReadOnlyCollection<DaemonState> Daemons { get; }

    DaemonState? FindDaemon(DaemonKey key);

    /// <summary>Changes whenever counters of any daemon change; what <c>get_counters</c> compares.</summary>
    long CountersVersion { get; }

    /// <summary>Null when the backend has no OSD map.</summary>
    IPlacement? Placement { get; }

    /// <summary>Null where there are no daemons to ask.</summary>
    IPerfQueries? PerfQueries { get; }

    /// <summary>Names of the enabled modules, always-on ones included.</summary>
    ImmutableSortedSet<string> EnabledModules { get; }

    /// <summary>Whether the manager map has a module as enabled or always on. A sidecar's own modules are not in that map.</summary>
    bool IsEnabledInCluster(string module) => EnabledModules.Contains(module);

    /// <summary>Whether a standby in the manager map, such as a ceph-mgr, does not list a module.</summary>
    bool IsMissingOnStandby(string module) => false;

    /// <summary>Stored module options, full keys: <c>mgr/&lt;module&gt;/&lt;name&gt;</c>.</summary>
    KeySnapshot Options { get; }

    /// <summary>The options in this manager's own section, <c>mgr.ID</c>. They override what <see cref="SetOptionAsync"/> stores.</summary>
    Task<KeySnapshot> ReadOwnOptionsAsync(CancellationToken cancellationToken) => Task.FromResult(KeySnapshot.Empty);

    /// <summary>The options without those overrides, as the monitors have them now.</summary>
    Task<KeySnapshot> ReadSharedOptionsAsync(CancellationToken cancellationToken) => Task.FromResult(Options);

    /// <summary>A configuration option of Ceph itself as this manager sees it, or null when there is none of that name.</summary>
    JsonNode? FindCephOption(string name);

    /// <summary>
    /// Stores or (null) removes an option. Completes when it is durable; the change comes back as
    /// <see cref="BackendEvent.OptionsChanged"/>.
    /// </summary>
    Task SetOptionAsync(string key, string? value, CancellationToken cancellationToken);

    /// <summary>Sends a command to a monitor, a daemon or a manager of the cluster.</summary>
    Task<CommandResult> SendCommandAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken);

    /// <summary>The commands that a target declares. It waits a few seconds at most, and not at all for a known target.</summary>
    /// <returns>Null if the target cannot be asked.</returns>
    Task<CommandTable?> DescribeCommandsAsync(CommandTarget target, CancellationToken cancellationToken) =>
        Task.FromResult<CommandTable?>(null);

    /// <summary>Replaces the checks that <paramref name="owner"/> (a module's name, or empty for the host itself) raises.</summary>
    void SetHealthChecks(string owner, ImmutableSortedDictionary<string, HealthCheck> checks);

    void UpdateProgress(ProgressEvent progress);

    void CompleteProgress(string id);

    /// <summary>Removes every event of <paramref name="owner"/>.</summary>
    void ClearProgress(string owner);

    void WriteClusterLog(ClusterLogEntry entry);

    /// <summary>Publishes a module's URI for <c>mgr services</c>. Null withdraws it.</summary>
    void SetServiceUri(string module, string? uri);

    /// <summary>The address of the host's own connection to the monitors, as they see it; null before the first one.</summary>
    ClientAddress? OwnAddress => null;

    /// <summary>Whether an address is that of the host, of a daemon in the service map, or of another manager's client.</summary>
    bool IsDaemonAddress(ClientAddress address) => address == OwnAddress;

    /// <summary>Sets the complete list of the modules' own cluster clients. They are blocklisted on failover.</summary>
    void SetClients(ImmutableArray<ModuleClient> clients);

    /// <summary>Whether the manager map lists a client of this manager, so that a failover would blocklist it.</summary>
    bool IsInManagerMap(ClientAddress address) => true;

    /// <summary>Reports the available modules to the cluster, always as a complete list.</summary>
    void ReportModules(ImmutableArray<ModuleReport> modules);
}
