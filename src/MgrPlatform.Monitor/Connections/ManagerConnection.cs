using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Connections;

/// <summary>The monitor's single connection to the active manager. Only the monitor's loop opens it and sends on it.</summary>
/// <param name="post">Passes an input to the loop, and waits while its queue is full.</param>
/// <param name="authenticator">
/// Creates an authenticator with a ticket that this monitor issues itself; returns null while it lacks the keys for that.
/// </param>
internal sealed class ManagerConnection(
    MessengerEndpoint endpoint, Func<MonitorInput, ValueTask> post, Func<IClientAuthenticator?> authenticator) : IPeerHandler
{
    private PeerConnection? _current;

    public void Open(MonitorEffect.ConnectToManager effect)
    {
        // Unsent messages are not lost: the core resends them on the new connection.
        _current?.Abort("replaced by a new connection to the active manager");
        _current = endpoint.Connect(
            effect.Addresses,
            new ConnectOptions(EntityType.Manager, PeerPolicy.Lossy, authenticator, this) { Tag = effect.Connection });
    }

    public void Send(MonitorEffect.SendToManager effect)
    {
        if (_current?.Send(effect.Message, effect.TransactionId) == false)
        {
            _current.CutOff("the peer is not reading its messages");
        }
    }

    public ValueTask OnReadyAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message) => post(new MonitorInput.ManagerMessage(
        (long)connection.Tag!,
        MessageCodec.Decode(message.Header, message.Front, message.Middle, message.Data),
        message.Header.TransactionId));

    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

    public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason) =>
        post(new MonitorInput.ManagerLost((long)connection.Tag!, reason.Text));
}
