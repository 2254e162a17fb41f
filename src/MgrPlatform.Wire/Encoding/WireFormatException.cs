namespace MgrPlatform.Wire.Encoding;

/// <summary>The data is malformed. If it came in a frame, the connection is closed.</summary>
public sealed class WireFormatException : Exception
{
    public WireFormatException(string message, long position)
        : base($"{message} (at byte {position})") =>
        Position = position;

    public WireFormatException(string message, long position, Exception inner)
        : base($"{message} (at byte {position})", inner) =>
        Position = position;

    /// <summary>The offset in the reader's input at which decoding failed.</summary>
    public long Position { get; }

    /// <summary>The peer announced a frame that is too large to accept. A repeated request would fail the same way.</summary>
    public bool IsOversized { get; init; }
}
