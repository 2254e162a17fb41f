using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>What one connection may cost the host.</summary>
public sealed record RpcLimits
{
    /// <summary>Longest line, in bytes, either way. A longer message needs a file.</summary>
    public int MessageBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>A larger value goes to a runner as a file, if the runner can read one. It parses a file faster than a long line.</summary>
    public int InlineBytes { get; init; } = 1024 * 1024;

    /// <summary>The largest file that a runner may send. The host needs about twice as much memory to handle it.</summary>
    public int FileBytes { get; init; } = (int)Math.Min(OutputBuffer.MaxOutputLength, (long)ContainerMemory.Fit(4096) << 19);

    /// <summary>The host reads a runner's file at once, so one that stays for this long counts against <c>data_mib</c>.</summary>
    internal TimeSpan TransitTime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The bytes of newer files that do not count. A runner may write the next file while the host reads one.</summary>
    internal long TransitBytes => 2L * FileBytes;

    /// <summary>The most JSON tokens in such a file. The parser needs 12 bytes for each, even for a single digit.</summary>
    public int FileTokens { get; init; } = 16_000_000;

    /// <summary>
    /// The bytes of requests and responses that a runner has not read, and likewise of its requests that have no response yet. A
    /// further large one is refused. One is always allowed.
    /// </summary>
    public long BufferBytes { get; init; } = (long)ContainerMemory.Fit(2048) << 20;

    /// <summary>The bytes of notifications and short messages that a runner may leave unread. Above this, it is disconnected.</summary>
    public long OutboxBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>Messages that may wait for a runner that does not read.</summary>
    public int OutboxMessages { get; init; } = 131_072;

    /// <summary>The number of a runner's requests for one method that are handled at a time. Further ones wait, in order.</summary>
    public int RequestsInFlight { get; init; } = 256;

    /// <summary>The same for the methods that wait for another module, where each of a server's clients can have one request.</summary>
    public int ForwardedRequestsInFlight { get; init; } = 2048;

    /// <summary>The number of a runner's requests that may wait or be in progress. Further ones fail with EAGAIN.</summary>
    public int Requests { get; init; } = 65_536;
}
