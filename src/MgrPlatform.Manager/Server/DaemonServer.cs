using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Caps;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Server;

/// <summary>
/// The server for daemon reports and client commands. A peer's ticket defines its identity; a message that contradicts it closes the
/// connection and is logged once. Reports are processed inline on the connection, and commands run concurrently.
/// </summary>
public sealed partial class DaemonServer(
    DaemonStateIndex daemons, DaemonServerOptions options, IDaemonServerOwner owner, TimeProvider time, ILogger<DaemonServer> logger)
    : IPeerHandler, IAsyncDisposable
{
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(10);

    private readonly LogThrottle _logThrottle = new(Silence, time);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<Task, byte> _commands = [];
    private readonly Lock _configuring = new();
    private readonly ReplySender _replies = new(options.LargeReplyBytes);
    private readonly ConcurrentDictionary<DaemonKey, PeerConnection> _connections = [];
    private DaemonServerOptions _options = options;
    private int _running;
    private long _runningBytes;

    public ServerCounters Counters { get; } = new();

    /// <summary>The connection on which a daemon reports, or null if it has no open session.</summary>
    public PeerConnection? FindConnection(DaemonKey daemon) =>
        _connections.GetValueOrDefault(daemon) is { Tag: ServerPeer { Session.Key: not null } } connection ? connection : null;

    /// <summary>True once after the last large reply has been sent, when its memory can be collected.</summary>
    public bool TakeLargeRepliesSent() => _replies.TakeIdle();

    /// <summary>Changes what daemons must report, and notifies the connected ones.</summary>
    public void Configure(DaemonServerOptions changed, IEnumerable<PeerConnection> connections)
    {
        var before = Interlocked.Exchange(ref _options, changed);
        if (before.StatsPeriod != changed.StatsPeriod || before.StatsThreshold != changed.StatsThreshold)
        {
            SendConfiguration(connections);
        }
    }

    /// <summary>Sends the report interval and the performance queries to the daemons among these connections.</summary>
    public void SendConfiguration(IEnumerable<PeerConnection> connections)
    {
        // Otherwise a daemon that is connecting now could receive the older configuration last.
        lock (_configuring)
        {
            foreach (var type in connections.Where(static connection => connection.Tag is ServerPeer { Session.Key: not null })
                .GroupBy(static connection => ((ServerPeer)connection.Tag!).Identity.Name.Type))
            {
                var configuration = Configuration(type.Key);
                foreach (var connection in type)
                {
                    connection.Send(configuration);
                }
            }
        }
    }

    /// <summary>An MDS drops queries that it receives before it has rank 0, and does not signal when it is ready for them.</summary>
    public void RemindMetadataServers(IEnumerable<PeerConnection> connections)
    {
        if (daemons.Queries.RequestsFor("mds").Count > 0)
        {
            SendConfiguration(connections.Where(static connection => connection.Tag is ServerPeer { Identity.Name.Type: EntityType.Mds }));
        }
    }

    public ValueTask OnReadyAsync(PeerConnection connection)
    {
        var peer = connection.Peer!;
        var identity = peer.Identity ?? throw new InvalidOperationException("a peer that came to us has proved who it is");
        var address = peer.Addresses.Msgr2 ?? peer.Addresses.Legacy;

        // Ceph's monitors forward their clients' manager commands, such as `osd df` from librados' mon_command. They have already checked
        // the client's caps, and their own ticket has none.
        var caps = identity.AllowAll || identity.Name.Type == EntityType.Monitor
            ? ManagerCaps.Everything
            : ManagerCaps.Parse(identity.Caps);
        connection.Tag ??= new ServerPeer(identity, new DaemonPeer(identity.Name, identity.GlobalId, address), caps)
        {
            SourceIp = peer.SocketAddress.EndPoint?.Address,
            IsRelay = identity.Name.Type == EntityType.Monitor && peer.Type == EntityType.Monitor && !identity.AllowAll,
        };
        return ValueTask.CompletedTask;
    }

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message)
    {
        var peer = (ServerPeer)connection.Tag!;
        try
        {
            Handle(connection, peer, message);
        }
        catch (WireFormatException error)
        {
            var name = Name(peer);
            if (_logThrottle.ShouldLog($"wire {name}"))
            {
                Log.WireError(logger, name, error.Message);
            }

            connection.Close(error.Message);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

    public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason)
    {
        if (connection.Tag is ServerPeer closed)
        {
            closed.IsClosed = true;
            if (closed.OpenedAs is { } key)
            {
                _connections.TryRemove(KeyValuePair.Create(key, connection));
            }
        }

        if (connection.Tag is ServerPeer { Session.Key: not null } peer)
        {
            daemons.Lost(peer.Session);
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Cancels the commands in progress.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        await _stopping.CancelAsync();
        await Task.WhenAll(_commands.Keys);
        _stopping.Dispose();
    }

    private static string Name(ServerPeer peer) => peer.Session.Key?.ToString() ?? peer.Identity.Name.ToString();

    private void Trace(ServerPeer peer, Type message)
    {
        if (logger.IsEnabled(LogLevel.Trace))
        {
            Log.Received(logger, Name(peer), message.Name);
        }
    }

    private void Handle(PeerConnection connection, ServerPeer peer, IncomingMessage incoming)
    {
        // The PG map decodes these into its own storage. One that is too new is rejected below, like any other message.
        if ((MessageType)incoming.Header.Type == MessageType.PgStats && incoming.Header.OldestReader <= MPGStats.KindOf.Version)
        {
            Trace(peer, typeof(MPGStats));
            TakeStats(connection, peer, incoming);
            return;
        }

        var message = incoming.Decode();
        Trace(peer, message.GetType());
        switch (message)
        {
            case MMgrReport report:
                if (Accept(connection, peer, daemons.Report(peer.Session, report, Now())))
                {
                    Counters.CountReport();
                }

                incoming.Recycle(); // Only now, because the report's values point into this buffer.
                break;
            case MMgrOpen open:
                Open(connection, peer, open);
                incoming.Recycle();
                break;
            case MMgrUpdate update:
                Accept(connection, peer, daemons.Update(peer.Session, update, Now()));
                break;
            case MMgrClose close:
                if (Accept(connection, peer, daemons.Close(peer.Session, close)))
                {
                    connection.Send(close); // The daemon waits for this reply before it exits.
                }

                break;
            case MMgrCommand command:
                Begin(connection, peer, incoming.Header.TransactionId, command.Command, command, isTell: false);
                break;
            case MCommand command:
                Begin(connection, peer, incoming.Header.TransactionId, command.Command, command, isTell: true);
                break;
            default:
                break; // The manager does not need other messages, such as maps and pings.
        }
    }

    private double Now() => (time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalSeconds;

    private void Open(PeerConnection connection, ServerPeer peer, MMgrOpen open)
    {
        if (!Accept(connection, peer, daemons.Open(peer.Session, open, Now())))
        {
            return;
        }

        if (peer.OpenedAs is { } earlier)
        {
            _connections.TryRemove(KeyValuePair.Create(earlier, connection));
        }

        peer.OpenedAs = peer.Session.Key;
        _connections[peer.OpenedAs!.Value] = connection;
        if (_logThrottle.ShouldLog($"open {Name(peer)}"))
        {
            Log.Opened(logger, Name(peer)); // Throttled, because a connection may flap.
        }

        // Readers see an OSD's reports only after the next tick. Other daemons also send commands, which should not wait.
        if (peer.Identity.Name.Type == EntityType.Osd)
        {
            connection.ReadInBatches();
        }

        SendConfiguration([connection]);
    }

    private MMgrConfigure Configuration(EntityType daemon)
    {
        var current = Volatile.Read(ref _options);
        return new MMgrConfigure(
            (uint)current.StatsPeriod.TotalSeconds,
            (uint)current.StatsThreshold,
            daemon == EntityType.Osd ? daemons.Queries.RequestsFor("osd") : [],
            daemon == EntityType.Mds ? new MetricRequests(MetricKind.Mds, daemons.Queries.RequestsFor("mds")) : null);
    }

    /// <summary>Returns false, and closes the connection, if the report was rejected.</summary>
    private bool Accept(PeerConnection connection, ServerPeer peer, ReportOutcome outcome)
    {
        if (outcome.Refusal is { } refusal)
        {
            // Keyed by the authenticated name, because the claimed name may differ each time.
            if (_logThrottle.ShouldLog($"refusal {peer.Identity.Name}"))
            {
                Log.Refused(logger, refusal);
            }

            connection.Close(refusal);
            return false;
        }

        if (outcome.SchemaChanged)
        {
            owner.OnSchemaChanged(peer.Session.Key!.Value);
        }

        return true;
    }

    private void TakeStats(PeerConnection connection, ServerPeer peer, IncomingMessage stats)
    {
        var name = peer.Identity.Name;
        if (name.Type == EntityType.Osd && int.TryParse(name.Id, NumberStyles.None, CultureInfo.InvariantCulture, out var osd))
        {
            owner.OnPgStats(osd, stats.Front.Span, stats.Header.Version);
            stats.Recycle();
            Counters.CountPgReport();
        }
        else
        {
            Accept(connection, peer, new ReportOutcome($"{name} sent PG statistics but is not an OSD"));
        }
    }

    private void Begin(
        PeerConnection connection, ServerPeer peer, ulong transaction, IReadOnlyList<string> words, Message message, bool isTell)
    {
        if (_stopping.IsCancellationRequested)
        {
            return; // The client resends the command to the next active manager.
        }

        var current = Volatile.Read(ref _options);
        var (all, own) = (Interlocked.Increment(ref _running), Interlocked.Increment(ref peer.Commands));
        var length = words.Sum(static word => (long)word.Length) + message.Data.Length;
        var bytes = Interlocked.Add(ref _runningBytes, length);
        if (all > current.Commands || own > current.CommandsPerConnection || (bytes > current.CommandBytes && all > 1))
        {
            End(peer, length);
            if (_logThrottle.ShouldLog($"commands {Name(peer)}"))
            {
                Log.TooManyCommands(logger, Name(peer));
            }

            Reply(
                connection,
                transaction,
                CommandResult.Failure(Errno.TryAgain, "too many concurrent commands; try again in a moment"),
                isTell);
            return;
        }

        var command = RunAsync(connection, peer, transaction, words, message, length, isTell);
        if (!command.IsCompleted)
        {
            _commands[command] = 0;
            command.ContinueWith(
                static (done, commands) => ((ConcurrentDictionary<Task, byte>)commands!).TryRemove(done, out _),
                _commands,
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }
    }

    private void End(ServerPeer peer, long length)
    {
        Interlocked.Add(ref _runningBytes, -length);
        Interlocked.Decrement(ref _running);
        Interlocked.Decrement(ref peer.Commands);
    }

    private async Task RunAsync(
        PeerConnection connection, ServerPeer peer, ulong transaction, IReadOnlyList<string> words, Message message, long length,
        bool isTell)
    {
        var started = time.GetTimestamp();
        var prefix = "";
        try
        {
            CommandResult result;
            try
            {
                result = Parse(words) is not { } command
                    ? CommandResult.Failure(Errno.Invalid, "a command must be one JSON object with the key 'prefix'")
                    : await owner.ExecuteAsync(Request(command, peer, message, transaction, out prefix), isTell, _stopping.Token);
            }
            finally
            {
                End(peer, length); // Before the reply, because a client at its limit sends the next command as soon as it has one.
            }

            var took = time.GetElapsedTime(started);
            Counters.CountCommand(took, result.IsSuccess);
            Log.Replied(logger, peer.Identity.Name.ToString(), prefix, result.Code, took.TotalMilliseconds);
            if (result.Code != -Errno.Canceled || !_stopping.IsCancellationRequested)
            {
                Reply(connection, transaction, result, isTell);
            }
        }
        catch (Exception) when (_stopping.IsCancellationRequested)
        {
            // Send no reply. The client resends the command to the next active manager.
        }
#pragma warning disable CA1031 // Whatever fails in here: the client gets an answer, and the manager lives.
        catch (Exception error)
#pragma warning restore CA1031
        {
            Log.CommandFailed(logger, prefix, peer.Identity.Name.ToString(), error);
            var failure = CommandResult.Failure(Errno.InputOutput, $"internal error in the manager: {error.Message}");
            Reply(connection, transaction, failure, isTell);
        }
    }

    private JsonObject? Parse(IReadOnlyList<string> words)
    {
        var text = string.Concat(words);
        if (text.Length > Volatile.Read(ref _options).CommandLength)
        {
            return null;
        }

        try
        {
            // As in Ceph, text after the JSON object is ignored, because `rbd perf image` sends a stray quote there.
            var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text));
            return JsonNode.Parse(ref reader) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static CommandRequest Request(JsonObject command, ServerPeer peer, Message message, ulong transaction, out string prefix)
    {
        var caller = PeerAccess.CallerOf(peer, (message as MMgrCommand)?.Caller);
        var request = new CommandRequest(command, message.Data, caller)
        {
            HasClientGone = () => peer.IsClosed,
            Id = peer.IsRelay ? null : $"{peer.Identity.GlobalId}.{transaction}", // A monitor relays with numbers of its own.
        };
        prefix = request.Prefix;
        return request;
    }

    private void Reply(PeerConnection connection, ulong transaction, CommandResult result, bool isTell) =>
        _replies.Send(connection, transaction, result, isTell);
}
