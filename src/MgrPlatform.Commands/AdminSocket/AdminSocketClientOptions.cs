namespace MgrPlatform.Commands.AdminSocket;

/// <summary>The timeouts and the reply size limit of an <see cref="AdminSocketClient"/>.</summary>
public sealed record AdminSocketClientOptions
{
    public TimeSpan ConnectTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The time from sending a request to reading its reply. It must exceed the longest deadline of any command.</summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromMinutes(5);

    public int MaximumReplyBytes { get; init; } = 256 * 1024 * 1024;
}
