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

    /// <summary>Bytes that may wait for a runner that does not read; past it the connection ends.</summary>
    public long OutboxBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>Messages that may wait for a runner that does not read.</summary>
    public int OutboxMessages { get; init; } = 4096;

    /// <summary>Requests of the runner that may be in progress at once; further ones are answered EAGAIN.</summary>
    public int RequestsInFlight { get; init; } = 256;
}
