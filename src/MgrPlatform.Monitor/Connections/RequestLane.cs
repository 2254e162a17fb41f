using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// A queue of forwarded requests and their replies for one other monitor. One commit can release tens of thousands of them, and a
/// full connection drops messages. They may therefore fill only part of the connection's queue, which leaves space for Paxos
/// messages and heartbeats. An election discards the lane, because peons resend all requests that have no reply.
/// </summary>
internal sealed class RequestLane
{
    /// <summary>The number of queued messages up to which the lane may fill a connection: a quarter of its capacity.</summary>
    public const int Share = 1024;

    private readonly Queue<Message> _waiting = [];

    public bool IsEmpty => _waiting.Count == 0;

    public void Add(Message message) => _waiting.Enqueue(message);

    /// <param name="held">The number of messages that are queued on the connection now.</param>
    /// <param name="trySend">Queues a message on the connection; false if it is full.</param>
    public void Drain(int held, Func<Message, bool> trySend)
    {
        for (; held < Share && _waiting.TryPeek(out var message) && trySend(message); held++)
        {
            _waiting.Dequeue();
        }
    }
}
