using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Threading;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>The endpoint that daemons and clients connect to. It passes their reports and commands on to the term.</summary>
internal sealed partial class TermServer : IDaemonServerOwner, IAsyncDisposable
{
    private static readonly MessengerOptions Incoming = MessengerOptions.Default with
    {
        Tick = AlignedTimers.IdlePeriod, // A tick visits every session, and lossy ones have no acknowledgements to send.
        TicksPerLossyCheck = 3,

        // A dead session costs only memory. ceph-mgr sends no keepalives, and closes a silent session after 15 minutes.
        KeepaliveInterval = TimeSpan.FromSeconds(60),
        KeepaliveTimeout = TimeSpan.FromSeconds(90),
        WriteTimeout = MessengerOptions.Default.KeepaliveTimeout,
    };

    private readonly DaemonStateIndex _daemons;
    private readonly TermStatistics _statistics;
    private readonly ManagerBackend _backend;
    private readonly TermListener _listener;
    private readonly ILogger _logger;
    private readonly DaemonServer _server;
    private readonly MessengerEndpoint _endpoint;
    private bool _isDisposed;

    /// <param name="createCommands">The commands need the server, because some of them send orders on the OSDs' connections.</param>
    public TermServer(
        ManagerOptions options,
        DaemonStateIndex daemons,
        TermStatistics statistics,
        ManagerBackend backend,
        TermListener listener,
        Func<DaemonServer, TermCommands> createCommands,
        ILoggerFactory loggers)
    {
        _daemons = daemons;
        _statistics = statistics;
        _backend = backend;
        _listener = listener;
        _logger = loggers.CreateLogger<ActiveTerm>();
        _server = new DaemonServer(daemons, new DaemonServerOptions(), this, options.Time, loggers.CreateLogger<DaemonServer>());
        Commands = createCommands(_server);

        // Each term has a new nonce, because the monitors blocklist the address of a manager that was replaced.
        var entity = new LocalEntity(EntityType.Manager, EntityAddressVector.Empty, MessengerEndpoint.NewNonce());
        _endpoint = new MessengerEndpoint(entity, Incoming, options.Transport, options.Time, loggers.CreateLogger<MessengerEndpoint>());
    }

    public TermCommands Commands { get; }

    public async Task<EntityAddressVector> ListenAsync(CancellationToken cancellationToken)
    {
        var addresses = await _listener.ListenAsync(_endpoint, _server, cancellationToken);
        Serving(_logger, addresses.ToString());
        return addresses;
    }

    public IReadOnlyList<CounterGroup> ReadCounters(ModuleHost host) => TermCounters.Of(_server, _endpoint, host);

    /// <inheritdoc cref="DaemonServer.Configure"/>
    public void Configure(ConfigSnapshot config) =>
        _server.Configure(TermOptions.Server(config, new DaemonServerOptions()), _endpoint.Connections);

    public void SendChangedQueries()
    {
        if (_daemons.Queries.TakeChange())
        {
            _server.SendConfiguration(_endpoint.Connections);
        }
    }

    /// <inheritdoc cref="DaemonServer.RemindMetadataServers"/>
    public void RemindMetadataServers() => _server.RemindMetadataServers(_endpoint.Connections);

    /// <inheritdoc cref="DaemonServer.TakeLargeRepliesSent"/>
    public bool TakeLargeRepliesSent() => _server.TakeLargeRepliesSent();

    public void OnPgStats(int osd, ReadOnlySpan<byte> front, ushort version) => _statistics.Ingest(osd, front, version);

    public void OnSchemaChanged(DaemonKey daemon) =>
        _backend.Announce(new BackendEvent.Notified(NotifyTypes.PerfSchemaUpdate, JsonValue.Create(daemon.ToString()), 0));

    public Task<CommandResult> ExecuteAsync(CommandRequest request, bool isTell, CancellationToken cancellationToken) =>
        Commands.ExecuteAsync(request, isTell, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
        {
            return; // The term stops the server before the modules, and its scope then disposes the server again.
        }

        _isDisposed = true;
        await _server.DisposeAsync();
        await _endpoint.DisposeAsync();
    }

    [LoggerMessage(EventId = 3301, Level = LogLevel.Information, Message = "Listening on {Addresses}")]
    private static partial void Serving(ILogger logger, string addresses);
}
