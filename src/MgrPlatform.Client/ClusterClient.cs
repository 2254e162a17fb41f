using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Daemons;
using MgrPlatform.Client.Managers;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Configuration;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Client;

/// <summary>
/// A client for command-line tools that combines the monitor, manager and daemon clients. A daemon creates the individual clients
/// itself.
/// </summary>
public sealed class ClusterClient : IAsyncDisposable
{
    private readonly MessengerEndpoint _endpoint;
    private readonly SocketTransport? _ownTransport;

    private ClusterClient(MonitorClientOptions options, ITransport? transport, TimeProvider time, ILoggerFactory loggers)
    {
        _ownTransport = transport is null ? new SocketTransport() : null;
        var us = new LocalEntity(EntityType.Client, EntityAddressVector.Empty, MessengerEndpoint.NewNonce(), Supported: Features.Client);
        var messenger = MessengerOptions.Default with { Tick = TimeSpan.FromSeconds(1) }; // A client has no acknowledgements to send.
        _endpoint = new MessengerEndpoint(us, messenger, transport ?? _ownTransport!, time, loggers.CreateLogger<MessengerEndpoint>());

        // A tool accepts no connections, so it needs no rotating keys even under a daemon's name. The monitors have none for
        // 'mon.'.
        options = options with { RotatingService = EntityType.None };
        Monitors = new MonitorClient(options, _endpoint, time, loggers.CreateLogger<MonitorClient>());
        Manager = new ManagerClient(Monitors, _endpoint, reporter: null, time, loggers.CreateLogger<ManagerClient>());
        Daemons = new DaemonClient(Monitors, _endpoint, time);
    }

    public MonitorClient Monitors { get; }

    public ManagerClient Manager { get; }

    public DaemonClient Daemons { get; }

    /// <summary>
    /// Non-fatal problems to show to the operator, such as a world-readable key or an fsid that differs from the configured one.
    /// </summary>
    public IReadOnlyList<string> Warnings =>
    [
        .. Monitors.Options.Warnings,
        .. Monitors.Options.Fsid is { } fsid && Monitors.Maps.MonMap is { } map && map.Fsid != fsid
            ? [$"connected to cluster {map.Fsid}, but the configuration has fsid = {fsid}"]
            : Array.Empty<string>(),
    ];

    /// <summary>Connects using the settings of a ceph.conf.</summary>
    /// <param name="limit">The timeout for finding a monitor, or null for <c>client_mount_timeout</c>.</param>
    /// <exception cref="ClientException">
    /// The configuration is incomplete, the cluster rejects the client, or no monitor responds.
    /// </exception>
    public static Task<ClusterClient> ConnectAsync(
        CephConfiguration configuration, TimeSpan? limit, ILoggerFactory loggers, CancellationToken cancellationToken) =>
        ConnectAsync(configuration, limit, static _ => true, loggers, cancellationToken);

    /// <param name="onSlowConnect">See <see cref="MonitorClientOptions.OnSlowConnect"/>.</param>
    public static async Task<ClusterClient> ConnectAsync(
        CephConfiguration configuration, TimeSpan? limit, Func<QuorumProbe, bool> onSlowConnect, ILoggerFactory loggers,
        CancellationToken cancellationToken)
    {
        var options = await MonitorClientOptions.FromAsync(configuration, isClient: true, cancellationToken);
        options = options with { OnSlowConnect = onSlowConnect };
        var timeout = limit ?? configuration.Snapshot.Get(ClientKeys.MountTimeout);
        return await ConnectAsync(options, timeout, null, TimeProvider.System, loggers, cancellationToken);
    }

    /// <summary>Connects with explicit options.</summary>
    /// <param name="transport">The transport to use, or null for TCP.</param>
    /// <exception cref="ClientException">The cluster rejects the client, or no monitor responds.</exception>
    public static async Task<ClusterClient> ConnectAsync(
        MonitorClientOptions options,
        TimeSpan limit,
        ITransport? transport,
        TimeProvider time,
        ILoggerFactory loggers,
        CancellationToken cancellationToken)
    {
        var client = new ClusterClient(options, transport, time, loggers);
        try
        {
            await client.Monitors.ConnectAsync(limit, cancellationToken);
            return client;
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Daemons.DisposeAsync();
        await Manager.DisposeAsync();
        await Monitors.DisposeAsync();
        await _endpoint.DisposeAsync();
        _ownTransport?.Dispose();
    }
}
