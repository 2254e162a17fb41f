using System.Security.Cryptography;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// Opens the connections that the machine requests, and turns their messenger events into inputs. The client's loop owns it.
/// </summary>
internal sealed class MonitorLinks(MessengerEndpoint endpoint, Func<MonitorClientInput, ValueTask> post) : IPeerHandler
{
    private readonly Dictionary<int, PeerConnection> _open = [];

    public EntityAddress? OwnAddress { get; private set; }

    public void Open(MonitorClientEffect.Open wanted, MonitorClientOptions options)
    {
        var login = new LoginAuthenticator(NewLogin(options, wanted.Method, wanted.Earlier));
        _open[wanted.Connection] = endpoint.Connect(
            new EntityAddressVector([wanted.Address]),
            new ConnectOptions(EntityType.Monitor, PeerPolicy.Lossy, () => login, this)
            {
                Modes = options.MonitorModes,
                Tag = new Attempt(wanted.Connection, login),
            });
    }

    public void Close(int connection)
    {
        if (_open.Remove(connection, out var closed))
        {
            closed.Close("no longer needed");
        }
    }

    /// <summary>
    /// Sends a message. A connection whose queue is full is aborted, because its queued messages would only become stale.
    /// </summary>
    public void Send(MonitorClientEffect.Send sent)
    {
        if (_open.TryGetValue(sent.Connection, out var connection) && !connection.Send(sent.Message, sent.TransactionId))
        {
            connection.Abort("the send queue to the monitor is full");
        }
    }

    /// <summary>Aborts a connection whose message could not be processed.</summary>
    public void Break(int connection, string reason)
    {
        if (_open.TryGetValue(connection, out var broken))
        {
            broken.Abort(reason);
        }
    }

    public static IClientAuthenticator NewLogin(MonitorClientOptions options, AuthMethod method, ClientTickets? earlier) =>
        method == AuthMethod.Cephx && options.Key is { } key
            ? new CephxMonitorAuthenticator(options.Name, key, options.Services, earlier, RandomNumberGenerator.Fill)
            : new NoneClientAuthenticator(options.Name, earlier?.GlobalId ?? 0);

    public ValueTask OnReadyAsync(PeerConnection connection)
    {
        var attempt = (Attempt)connection.Tag!;
        OwnAddress = connection.Peer?.OwnAddress ?? OwnAddress;
        return post(new MonitorClientInput.ConnectionOpened(attempt.Connection, attempt.Login.GlobalId, attempt.Login.Tickets));
    }

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message)
    {
        var (number, type) = (((Attempt)connection.Tag!).Connection, (MessageType)message.Header.Type);
        try
        {
            return post(new MonitorClientInput.Received(number, message.Header.TransactionId, message.Decode()));
        }
        catch (WireFormatException error) when (UndecodableMaps.IsMap(type))
        {
            return post(new MonitorClientInput.MapUndecodable(number, type, error.Message));
        }
    }

    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

    public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason) =>
        post(new MonitorClientInput.ConnectionClosed(((Attempt)connection.Tag!).Connection, reason));

    private sealed record Attempt(int Connection, LoginAuthenticator Login);
}
