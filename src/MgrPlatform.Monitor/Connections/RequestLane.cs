using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// Forwarded requests and their replies for one other monitor. One commit can release tens of thousands of them, and a full connection
/// drops messages. They may therefore fill only a part of it and otherwise wait here, which leaves room for Paxos and heartbeats. Every
/// message belongs to a request that a peon keeps and sends again after an election, so the lane is discarded then.
/// </summary>
internal sealed class RequestLane
{
    /// <summary>A quarter of what a connection holds.</summary>
    public const int Share = 1024;

    private readonly Queue<Message> _waiting = [];

    public bool IsEmpty => _waiting.Count == 0;

    public void Add(Message message) => _waiting.Enqueue(message);

    /// <param name="held">The messages that the connection holds now.</param>
    /// <param name="trySend">Queues a message on the connection; false if it is full.</param>
    public void Drain(int held, Func<Message, bool> trySend)
    {
        for (; held < Share && _waiting.TryPeek(out var message) && trySend(message); held++)
        {
            _waiting.Dequeue();
        }
    }
}
