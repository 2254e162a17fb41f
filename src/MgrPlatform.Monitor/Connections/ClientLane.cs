using MgrPlatform.Monitor.Events;

namespace MgrPlatform.Monitor.Connections;

/// <summary>One client's messages that the loop has not taken yet. The lock of <see cref="ClientInbox"/> guards this state.</summary>
/// <param name="id">The client's connection ID.</param>
internal sealed class ClientLane(long id)
{
    public long Id => id;

    public Queue<(MonitorInput Input, int Size)> Waiting { get; } = [];

    /// <summary>Set while the client's connection waits for space in the inbox.</summary>
    public TaskCompletionSource? SpaceAvailable { get; set; }

    /// <summary>True while the client waits because the limit for all clients together is reached.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>The unsent bytes after the last message that found the client keeping up. Only the loop uses it.</summary>
    public long AdmittedBytes { get; set; }
}
