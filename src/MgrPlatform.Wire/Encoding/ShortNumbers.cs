namespace MgrPlatform.Wire.Encoding;

/// <summary>
/// Varints for data that is kept in memory, in the format of <see cref="WireReader.ReadVarUInt64"/>. Differences use zigzag encoding, so
/// that small negative ones are short too. Nothing is validated, so read only what this class has written.
/// </summary>
public static class ShortNumbers
{
    /// <summary>The maximum length of a varint, in bytes.</summary>
    public const int MaxLength = 10;

    private const int Bits = 7;
    private const byte More = 1 << Bits;

    /// <summary>Writes a number at an offset and returns the offset after it.</summary>
    public static int Write(Span<byte> buffer, int at, ulong number)
    {
        for (; number >= More; number >>= Bits)
        {
            buffer[at++] = (byte)(number | More);
        }

        buffer[at++] = (byte)number;
        return at;
    }

    /// <summary>Reads a number at an offset and advances the offset.</summary>
    public static ulong Read(ReadOnlySpan<byte> bytes, ref int at)
    {
        ulong number = 0;
        for (var shift = 0; ; shift += Bits)
        {
            var next = bytes[at++];
            number |= (ulong)(next & (More - 1)) << shift;
            if (next < More)
            {
                return number;
            }
        }
    }

    public static ulong ToZigzag(long difference) => unchecked((ulong)((difference << 1) ^ (difference >> 63)));

    public static long FromZigzag(ulong number) => unchecked((long)(number >> 1) ^ -(long)(number & 1));
}
