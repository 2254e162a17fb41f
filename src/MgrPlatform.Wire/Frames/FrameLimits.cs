namespace MgrPlatform.Wire.Frames;

/// <summary>How large a frame a peer may announce. Checked on the preamble, before anything is stored.</summary>
/// <param name="Frame">Bytes in all segments together.</param>
public sealed record FrameLimits(int Frame)
{
    /// <summary>The limit before authentication. The largest handshake frame observed is an AUTH_DONE of 1.6 KiB.</summary>
    public static readonly FrameLimits Handshake = new(64 * 1024);

    /// <summary>
    /// The limit after authentication. Ceph limits a message's data to 100 MiB, and a large cluster's OSD map has a few MiB.
    /// </summary>
    public static readonly FrameLimits Session = new(128 * 1024 * 1024);

    /// <summary>
    /// From an authenticated server to its client. <c>pg dump -f json</c> takes 2.3 KiB per PG, and a frame has to fit one array.
    /// </summary>
    public static readonly FrameLimits Replies = new(1920 * 1024 * 1024) { AllocateAbove = 4 * 1024 * 1024 };

    /// <summary>
    /// A larger frame gets its memory when it is announced and is copied there as it arrives, so that it is held only once.
    /// </summary>
    public int AllocateAbove { get; init; } = int.MaxValue;
}
