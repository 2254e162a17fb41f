using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// One connection of a simulated OSD to a monitor or a manager. It records its state for the fleet's loop, and passes on scrub
/// orders. The maps that a monitor sends are not decoded, because the fleet follows them once for all OSDs.
/// </summary>
internal sealed class OsdSession : IPeerHandler
{
    private readonly OsdFleet _fleet;
    private volatile bool _isReady;
    private volatile CloseReason? _closed;
    private volatile MMgrConfigure? _configuration;

    /// <param name="connect">Opens a connection with the given handler.</param>
    public OsdSession(OsdFleet fleet, Func<IPeerHandler, PeerConnection> connect)
    {
        _fleet = fleet;
        Connection = connect(this);
    }

    public PeerConnection Connection { get; }

    /// <summary>Whether the loop has reacted to the connection becoming ready.</summary>
    public bool IsStarted { get; set; }

    public bool IsReady => _isReady && _closed is null;

    public bool IsConnecting => !_isReady && _closed is null;

    public CloseReason? Closed => _closed;

    /// <summary>What the manager wants reported; null until it has sent its configuration.</summary>
    public MMgrConfigure? Configuration => _configuration;

    public void Send(Message message)
    {
        if (IsReady && !Connection.Send(message))
        {
            Connection.Abort("the send queue is full");
        }
    }

    public ValueTask OnReadyAsync(PeerConnection connection)
    {
        _isReady = true;
        _fleet.Wake();
        return ValueTask.CompletedTask;
    }

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message)
    {
        if ((MessageType)message.Header.Type == MessageType.MgrConfigure && message.Decode() is MMgrConfigure configuration)
        {
            _configuration = configuration;
            _fleet.Wake();
        }

        return (MessageType)message.Header.Type == MessageType.OsdScrub2 && message.Decode() is MOSDScrub2 order
            ? new ValueTask(_fleet.ScrubAsync(order))
            : ValueTask.CompletedTask;
    }

    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

    public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason)
    {
        _closed = reason;
        _fleet.Wake();
        return ValueTask.CompletedTask;
    }
}
