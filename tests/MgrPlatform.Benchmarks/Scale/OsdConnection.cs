using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Turns the events of one connection of a simulated OSD into tasks.</summary>
internal sealed class OsdConnection(Action<IncomingMessage> onMessage) : IPeerHandler
{
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isClosed;

    public Task Ready => _ready.Task;

    public bool IsClosed => _isClosed;

    public ValueTask OnReadyAsync(PeerConnection connection)
    {
        _ready.TrySetResult();
        return ValueTask.CompletedTask;
    }

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message)
    {
        onMessage(message);
        return ValueTask.CompletedTask;
    }

    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

    public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason)
    {
        _isClosed = true;
        _ready.TrySetException(new IOException($"a simulated OSD cannot connect: {reason}"));
        return ValueTask.CompletedTask;
    }
}
