namespace MgrPlatform.Messenger.Protocol;

/// <summary>The limits of a session's send queue. When one is reached, further messages are rejected.</summary>
/// <param name="Messages">The maximum number of queued and unacknowledged messages.</param>
/// <param name="Bytes">Their maximum total size.</param>
public sealed record SessionLimits(int Messages, long Bytes)
{
    /// <summary>Large enough for a burst. An empty queue accepts one message of any size.</summary>
    public static readonly SessionLimits Default = new(Messages: 4096, Bytes: 128 * 1024 * 1024);
}
