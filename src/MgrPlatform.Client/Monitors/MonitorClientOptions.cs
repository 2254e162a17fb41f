using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>A monitor client's identity, and how it searches for monitors. The defaults are Ceph's.</summary>
public sealed record MonitorClientOptions
{
    public required EntityName Name { get; init; }

    /// <summary>The initial monitor addresses. The first monmap replaces them.</summary>
    public required IReadOnlyList<EntityAddress> Seeds { get; init; }

    /// <summary>The entity's secret key, or null for clusters without authentication.</summary>
    public CephxKey? Key { get; init; }

    /// <summary>The acceptable auth methods, in order of preference.</summary>
    public IReadOnlyList<AuthMethod> Methods { get; init; } = [AuthMethod.Cephx];

    /// <summary>Why the search for a key failed. It becomes part of the error message if the cluster requires cephx.</summary>
    public string? NoKey { get; init; }

    /// <summary>Non-fatal problems to show to the operator.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The acceptable connection modes for monitors and managers, in order of preference.</summary>
    public IReadOnlyList<ConnectionMode> MonitorModes { get; init; } = [ConnectionMode.Secure, ConnectionMode.Crc];

    /// <summary>The acceptable connection modes for OSDs and metadata servers, in order of preference.</summary>
    public IReadOnlyList<ConnectionMode> DaemonModes { get; init; } = [ConnectionMode.Crc, ConnectionMode.Secure];

    /// <summary>The services to request tickets for.</summary>
    public EntityType Services { get; init; } =
        EntityType.Monitor | EntityType.Mds | EntityType.Osd | EntityType.Manager;

    /// <summary>A daemon's own service, whose rotating keys it needs to verify its clients. <c>None</c> for a client.</summary>
    public EntityType RotatingService { get; init; }

    /// <summary>The configured fsid, or null if there is none.</summary>
    public Guid? Fsid { get; init; }

    /// <summary>
    /// Rejects monitors of another cluster, which a daemon must not join. Ceph's tools accept any, so mgrp's CLI only warns. After its
    /// first monmap, every client rejects another cluster.
    /// </summary>
    public bool RequiresFsid { get; init; } = true;

    /// <summary>Reads the keyring and the monitors' addresses again, when a lost session cannot be restored.</summary>
    public Func<CancellationToken, Task<MonitorClientOptions>>? Reload { get; init; }

    /// <summary>
    /// If set, a first connection that takes seconds is logged with the state of each monitor. The function gets that state, and
    /// returns whether to keep waiting.
    /// </summary>
    public Func<QuorumProbe, bool>? OnSlowConnect { get; init; }

    /// <summary>Lists the admin sockets of the monitors on this host.</summary>
    public Func<IEnumerable<string>> FindAdminSockets { get; init; } = static () => [];

    /// <summary>The subscriptions to request in the first session, besides <c>monmap</c> and <c>config</c>.</summary>
    public IReadOnlyList<string> Subscriptions { get; init; } = [];

    public string HostName { get; init; } = MgrPlatform.Configuration.HostName.WithoutDomain;

    /// <summary>The number of monitors to try in parallel. The first to accept the client wins.</summary>
    public int HuntParallel { get; init; } = 3;

    /// <summary>The length of a round of attempts, after which other monitors are tried.</summary>
    public TimeSpan HuntInterval { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The factor by which the interval grows after each failed round, and shrinks while the client is connected.</summary>
    public double HuntBackoff { get; init; } = 1.5;

    /// <summary>The maximum interval, as a multiple of <see cref="HuntInterval"/>.</summary>
    public double HuntMaxMultiple { get; init; } = 10;

    /// <summary>The maximum number of pending commands. Further ones fail with EAGAIN.</summary>
    public int CommandLimit { get; init; } = 3072; // A new connection must be able to queue all of them.

    /// <summary>The maximum total size of the pending commands' input, in bytes.</summary>
    public long CommandBytes { get; init; } = 128 * 1024 * 1024;

    /// <summary>The maximum number of cluster log entries that are queued while the monitors are unreachable.</summary>
    public int LogLimit { get; init; } = 10_000;

    /// <summary>The maximum number of a daemon's messages that are queued while there is no session.</summary>
    public int MessageLimit { get; init; } = 256;

    /// <summary>The timeout of a command whose caller gives none. Ceph's tools wait indefinitely.</summary>
    public TimeSpan CommandLimitTime { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Creates the options from a configuration, finding the key and resolving the monitors' host names.</summary>
    /// <exception cref="ClientException">The configuration is incomplete or invalid.</exception>
    public static Task<MonitorClientOptions> FromAsync(CephConfiguration configuration, CancellationToken cancellationToken) =>
        FromAsync(configuration, configuration.Name.Type == EntityType.Client, cancellationToken);

    /// <param name="isClient">True for a command-line client, also when it uses a daemon's key.</param>
    internal static async Task<MonitorClientOptions> FromAsync(
        CephConfiguration configuration, bool isClient, CancellationToken cancellationToken)
    {
        var methods = AuthMethods.Read(configuration, isClient ? "auth_client_required" : "auth_cluster_required");
        EntityKey? key = null;
        string? noKey = null;
        try
        {
            key = methods.Contains(AuthMethod.Cephx) ? EntityKeySearch.Find(configuration) : null;
        }
        catch (ClientException error) when (error.Errno == Errno.AccessDenied && methods.Contains(AuthMethod.None))
        {
            // The cluster may not require a key. If it does, the error must report the missing key, not a mismatch of auth methods.
            noKey = error.Message;
            methods = [AuthMethod.None];
        }

        var daemonModeOption = configuration.Name.Type == EntityType.Manager ? "ms_mon_service_mode" : "ms_cluster_mode";
        return new MonitorClientOptions
        {
            Name = configuration.Name,
            Seeds = await MonitorHosts.FindAsync(configuration, cancellationToken),
            Key = key?.Key,
            Fsid = configuration.Fsid,
            RequiresFsid = !isClient,
            Reload = token => FromAsync(configuration.Reload(), isClient, token),
            OnSlowConnect = static _ => true,
            FindAdminSockets = configuration.FindMonitorSockets,
            Methods = methods,
            NoKey = noKey,
            Warnings = key?.Warnings ?? [],
            MonitorModes = ConnectionModes.Read(configuration, isClient ? "ms_mon_client_mode" : "ms_mon_cluster_mode"),
            DaemonModes = ConnectionModes.Read(configuration, isClient ? "ms_client_mode" : daemonModeOption),
            RotatingService = isClient ? EntityType.None : configuration.Name.Type,
            HuntParallel = configuration.Snapshot.Get(ClientKeys.HuntParallel),
            HuntInterval = configuration.Snapshot.Get(ClientKeys.HuntInterval),
            HuntBackoff = configuration.Snapshot.Get(ClientKeys.HuntBackoff),
            HuntMaxMultiple = configuration.Snapshot.Get(ClientKeys.HuntMaxMultiple),
        };
    }
}
