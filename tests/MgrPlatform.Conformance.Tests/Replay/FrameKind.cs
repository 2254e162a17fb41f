namespace MgrPlatform.Conformance.Tests.Replay;

/// <summary>The kinds of plugin-sdk/protocol/frames.md.</summary>
internal enum FrameKind
{
    /// <summary>A JSON line, which is not a frame.</summary>
    Line,
    Message,
    Part,
    End,
    Abort,
    Credit,
    Cancel,
}
