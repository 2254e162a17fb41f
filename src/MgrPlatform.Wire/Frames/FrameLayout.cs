namespace MgrPlatform.Wire.Frames;

/// <summary>The sizes of a frame's parts in msgr 2.1, in crc and secure mode.</summary>
internal static class FrameLayout
{
    /// <summary>The epilogue in crc mode: the late status and the checksums of segments 1 to 3.</summary>
    public const int CrcEpilogue = 1 + (3 * sizeof(uint));

    /// <summary>In secure mode, this many bytes of segment 0 are encrypted together with the preamble.</summary>
    public const int InlineHead = 48;

    public const int SecurePreamble = FramePreamble.Size + InlineHead + FrameCipher.TagSize;

    public const int SecureEpilogue = FrameCipher.BlockSize;

    private const byte StatusMask = 0x0f;
    private const byte Aborted = 0x01;

    /// <summary>The late status of a frame that the sender did not abort.</summary>
    public const byte Complete = 0x0e;

    public static int Pad(int length) => (length + FrameCipher.BlockSize - 1) & ~(FrameCipher.BlockSize - 1);

    /// <summary>Bytes after the inline head in secure mode: the rest of segment 0, then the other segments with the late status.</summary>
    public static int SecureRest(in FramePreamble preamble) => SecureHeadRest(preamble) + SecureTail(preamble);

    public static int SecureHeadRest(in FramePreamble preamble) =>
        preamble[0] > InlineHead ? Pad(preamble[0] - InlineHead) + FrameCipher.TagSize : 0;

    public static int SecureTail(in FramePreamble preamble) =>
        preamble.SegmentCount == 1
            ? 0
            : Pad(preamble[1]) + Pad(preamble[2]) + Pad(preamble[3]) + SecureEpilogue + FrameCipher.TagSize;

    /// <summary>Bytes after the preamble in crc mode.</summary>
    public static int CrcRest(in FramePreamble preamble) =>
        preamble.TotalLength + (preamble[0] > 0 ? sizeof(uint) : 0) + (preamble.SegmentCount > 1 ? CrcEpilogue : 0);

    /// <summary>Returns false if the sender aborted the frame, which must then be ignored, and null for an unknown status.</summary>
    public static bool? IsComplete(byte lateStatus) => (lateStatus & StatusMask) switch
    {
        Complete => true,
        Aborted => false,
        _ => null,
    };
}
