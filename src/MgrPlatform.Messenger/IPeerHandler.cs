using MgrPlatform.Messenger.Protocol;

namespace MgrPlatform.Messenger;

/// <summary>
/// Receives the events of the connections that it owns. Calls for one connection never overlap; calls for different connections may
/// run concurrently.
/// <para>
/// Nothing is read from a connection while one of its calls is running, so a slow handler applies backpressure to that peer only.
/// The peer's keepalives get no reply meanwhile, and it disconnects after its <see cref="MessengerOptions.KeepaliveTimeout"/>.
/// </para>
/// <para>
/// If a call throws <see cref="Wire.Encoding.WireFormatException"/>, the connection is closed as a protocol error of the peer. Any
/// other exception closes it and is logged as an internal error.
/// </para>
/// </summary>
public interface IPeerHandler
{
    /// <summary>
    /// The connection can carry messages, and <see cref="PeerConnection.Peer"/> is set. Called again each time a lossless session
    /// resumes.
    /// </summary>
    ValueTask OnReadyAsync(PeerConnection connection);

    /// <summary>A message arrived. Its memory is not reused, so the handler may keep it.</summary>
    ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message);

    /// <summary>All messages that arrived together have been delivered. A handler that collects messages can process them now.</summary>
    void OnBatchDelivered()
    {
    }

    /// <summary>
    /// A lossless session lost its connection, or a connection attempt failed. The session stays open and can resume until it is
    /// closed.
    /// </summary>
    ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason);

    /// <summary>
    /// The peer has reset a lossless session. Messages already sent may or may not have been processed, and queued messages are
    /// dropped.
    /// </summary>
    ValueTask OnSessionLostAsync(PeerConnection connection);

    /// <summary>The connection is closed. This is the last call for it.</summary>
    ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason);
}
