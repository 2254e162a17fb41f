namespace MgrPlatform.Wire.Encoding;

/// <summary>
/// Numbers in as few bytes as they need, for what is kept in memory: seven bits a byte, low ones first, the top bit says that more follow
/// (as <see cref="WireReader.ReadVarUInt64"/>); differences as zigzag, so that small negative ones are short, too. What is read must have
/// been written here: nothing is checked.
/// </summary>
public static class ShortNumbers
{
    /// <summary>Bytes that any number fits in.</summary>
    public const int MaxLength = 10;

    private const int Bits = 7;
    private const byte More = 1 << Bits;

    /// <summary>Writes a number at a place and returns the next place.</summary>
    public static int Write(Span<byte> buffer, int at, ulong number)
    {
        for (; number >= More; number >>= Bits)
        {
            buffer[at++] = (byte)(number | More);
        }

        buffer[at++] = (byte)number;
        return at;
    }

    /// <summary>Reads a number at a place, which moves behind it.</summary>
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
