using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Digest;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>
/// What of an active manager reports go through: the server for daemons with its messenger and cephx, the index of daemons, the map of
/// placement groups with a step, a digest and its health every two seconds, and the manager's own commands.
/// </summary>
internal sealed class LoadedManager : IDaemonServerOwner, IAsyncDisposable
{
    private static readonly ConnectionMode[] Modes = [ConnectionMode.Crc];
    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(2);
    private static readonly ILoggerFactory Loggers = LoggerFactory.Create(static logging => logging
        .SetMinimumLevel(LogLevel.Warning).AddConsole(static options => options.LogToStandardErrorThreshold = LogLevel.Trace));

    private readonly CrowdKeys _keys = new();
    private readonly DaemonStateIndex _index = new(new ServiceRegistry());
    private readonly DaemonServer _server;
    private readonly MessengerEndpoint _endpoint;
    private readonly PgDocumentSource _documents = new(static () => Release.Pacific, TimeProvider.System);
    private readonly PgCollector _pgs;
    private readonly PeriodicTimer _timer = new(TickInterval);
    private readonly Task _loop;
    private long _taken;
    private long _maxStep;

    private LoadedManager(int osds)
    {
        var now = UTime.From(DateTimeOffset.UtcNow);
        _pgs = new PgCollector(new PgMap(new PgMapOptions(), now), _documents);
        _pgs.Follow(Crowd.MapOf(osds), now);
        _server = new DaemonServer(_index, new DaemonServerOptions(), this, TimeProvider.System, Loggers.CreateLogger<DaemonServer>());
        _endpoint = new MessengerEndpoint(
            new LocalEntity(EntityType.Manager, EntityAddressVector.Empty, MessengerEndpoint.NewNonce()),
            MessengerOptions.Default,
            new SocketTransport(),
            TimeProvider.System,
            Loggers.CreateLogger<MessengerEndpoint>());
        _loop = Task.Run(LoopAsync);
    }

    /// <summary>Port and nonce. A peer rejects a connection with a different nonce.</summary>
    public (int Port, uint Nonce) Address { get; private set; }

    /// <summary>Reports of placement groups that the map has taken in.</summary>
    public long Taken => Interlocked.Read(ref _taken);

    /// <summary>Of the steps, digests and checks since it was asked last.</summary>
    public TimeSpan TakeMaxStep() => TimeSpan.FromTicks(Interlocked.Exchange(ref _maxStep, 0));

    public int UnknownPgs => _documents.Map.UnknownPgCount;

    public int Daemons => _index.Connected;

    public static async Task<LoadedManager> StartAsync(int osds)
    {
        var manager = new LoadedManager(osds);
        var address = await manager._endpoint.ListenAsync(
            [new IPEndPoint(IPAddress.Loopback, 0)],
            new AcceptOptions(
                () => new CephxServiceVerifier(
                    EntityType.Manager, manager._keys.Find, Modes, RandomNumberGenerator.Fill),
                static _ => PeerPolicy.Lossy,
                manager._server),
            CancellationToken.None);
        manager.Address = (address.Addresses[0].EndPoint!.Port, address.Addresses[0].Nonce);
        return manager;
    }

    public void OnPgStats(int osd, ReadOnlySpan<byte> front, ushort version)
    {
        _pgs.Ingest(osd, front, version);
        Interlocked.Increment(ref _taken);
    }

    public void OnSchemaChanged(DaemonKey daemon)
    {
        // No module hears of it here.
    }

    public Task<CommandResult> ExecuteAsync(CommandRequest request, bool isTell, CancellationToken cancellationToken) => Task.Run(
        () => BuiltInCommands.Reply(request.Command, new BuiltInContext(_documents.Map, UTime.From(DateTimeOffset.UtcNow)))!.Result!,
        cancellationToken);

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _server.DisposeAsync();
        await _endpoint.DisposeAsync();
        await _loop;
    }

    private async Task LoopAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            var start = Stopwatch.GetTimestamp();
            var now = UTime.From(DateTimeOffset.UtcNow);
            if (PgEvaluation.Of(_pgs.Advance(now, out _), Release.Pacific, new PgHealthOptions(), now).Problem is { } problem)
            {
                throw new InvalidOperationException(problem);
            }

            Interlocked.Exchange(ref _maxStep, Math.Max(_maxStep, Stopwatch.GetElapsedTime(start).Ticks));
        }
    }
}
