using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Handshake;

/// <summary>Converts between control frames and their typed payloads.</summary>
public static class FramePayloads
{
    public static Frame ToFrame<T>(this T payload)
        where T : IFramePayload<T> =>
        new(T.Tag, WireWriter.Encode(payload));

    /// <summary>
    /// Decodes the payload of a frame that must be a <typeparamref name="T"/>. Trailing fields from a newer peer are ignored.
    /// </summary>
    public static T Payload<T>(this in Frame frame)
        where T : IFramePayload<T>
    {
        if (frame.Tag != T.Tag)
        {
            throw new WireFormatException($"unexpected {frame.Tag} frame; expected {T.Tag}", 0);
        }

        var reader = new WireReader(frame.Head.Span);
        return T.Decode(ref reader);
    }
}
