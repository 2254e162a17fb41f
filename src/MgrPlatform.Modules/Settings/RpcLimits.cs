namespace MgrPlatform.Modules.Settings;

/// <summary>What one connection may cost the host.</summary>
public sealed record RpcLimits
{
    /// <summary>Calls of a .NET module inside the manager have no such limits, so it must not meet them in a child either.</summary>
    internal static RpcLimits ForHostIsolation { get; } = new()
    {
        MessageBytes = 256 << 20,
        OutboxBytes = 1 << 30,
        OutboxMessages = 131_072,
        RequestsInFlight = 65_536,
    };

    /// <summary>Longest line, in bytes, either way.</summary>
    public int MessageBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>The bytes that may be queued for a runner that does not read. Above this, the connection is closed.</summary>
    public long OutboxBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>Messages that may wait for a runner that does not read.</summary>
    public int OutboxMessages { get; init; } = 4096;

    /// <summary>The number of a runner's requests that may be in progress. Further ones fail with EAGAIN.</summary>
    public int RequestsInFlight { get; init; } = 256;
}
