namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>The kinds in plugin-sdk/protocol/frames.md.</summary>
internal enum FrameKind : byte
{
    None,
    Message,
    Part,
    End,
    Abort,
    Credit,
    Cancel,
}
