using System.Collections.Concurrent;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Client.Daemons;

/// <summary>A connection for commands that one daemon handles itself. Pending requests fail when it breaks.</summary>
internal sealed class DaemonConnection : IPeerHandler
{
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<Message>> _questions = [];
    private PeerConnection? _connection;
    private CloseReason? _reason;
    private ulong _lastId;

    public bool IsClosed => Volatile.Read(ref _reason) is not null;

    public void Open(Func<IPeerHandler, PeerConnection> connect) => _connection = connect(this);

    /// <summary>Sends a request and waits for its reply. Pings have no transaction ID, so only one may be pending at a time.</summary>
    /// <exception cref="DaemonGoneException">The connection failed or could not be established.</exception>
    public async Task<Message> AskAsync(Message question, CancellationToken cancellationToken)
    {
        var id = question is MPing ? 0 : Interlocked.Increment(ref _lastId);
        var reply = new TaskCompletionSource<Message>(TaskCreationOptions.RunContinuationsAsynchronously);
        _questions[id] = reply;
        try
        {
            if (IsClosed || !_connection!.Send(question, id))
            {
                throw new DaemonGoneException(Volatile.Read(ref _reason) ?? new CloseReason(CloseKind.Reset, "the send queue is full"));
            }

            return await reply.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            _questions.TryRemove(id, out _);
        }
    }

    public void Close() => _connection?.Close("no longer needed");

    public ValueTask OnReadyAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message)
    {
        var reply = MessageCodec.Decode(message.Header, message.Front, message.Middle, message.Data);
        if (reply is MCommandReply or MPing && _questions.TryGetValue(message.Header.TransactionId, out var asker))
        {
            asker.TrySetResult(reply);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason) => ValueTask.CompletedTask;

    public ValueTask OnSessionLostAsync(PeerConnection connection) => ValueTask.CompletedTask;

    public ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason)
    {
        Volatile.Write(ref _reason, reason);
        foreach (var asker in _questions.Values)
        {
            asker.TrySetException(new DaemonGoneException(reason));
        }

        return ValueTask.CompletedTask;
    }
}
