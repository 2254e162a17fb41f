using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Handshake;

/// <summary>The payload of a control frame, with the frame tag that identifies it.</summary>
public interface IFramePayload<TSelf> : IWireType<TSelf>
    where TSelf : IFramePayload<TSelf>
{
    static abstract FrameTag Tag { get; }
}
