using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Manager.Daemons;

/// <summary>
/// Encodes the difference between two readings compactly, because most counters change little or not at all. A zero is followed by the
/// length of its run. Any other difference is zigzag-encoded (<see cref="ShortNumbers"/>).
/// </summary>
internal static class CounterDelta
{
    /// <summary>The size of the buffer that <see cref="Encode"/> needs for a reading.</summary>
    public static int MaxLength(int values) => values * ShortNumbers.MaxLength;

    /// <summary>Returns the part of the buffer that it has written.</summary>
    public static Span<byte> Encode(ReadOnlySpan<ulong> older, ReadOnlySpan<ulong> newer, Span<byte> buffer)
    {
        var (used, zeros) = (0, 0);
        for (var i = 0; i < newer.Length; i++)
        {
            var difference = unchecked((long)(newer[i] - older[i]));
            if (difference == 0)
            {
                zeros++;
                continue;
            }

            used = WriteZeros(buffer, used, ref zeros);
            used = ShortNumbers.Write(buffer, used, ShortNumbers.ToZigzag(difference));
        }

        return buffer[..WriteZeros(buffer, used, ref zeros)];
    }

    /// <summary>Turns the newer reading in <paramref name="values"/> into the older one. The span may be a prefix of the reading.</summary>
    public static void StepBack(ReadOnlySpan<byte> delta, Span<ulong> values)
    {
        var (at, value) = (0, 0);
        while (at < delta.Length && value < values.Length)
        {
            var number = ShortNumbers.Read(delta, ref at);
            if (number == 0)
            {
                value += (int)ShortNumbers.Read(delta, ref at);
                continue;
            }

            values[value] = unchecked(values[value] - (ulong)ShortNumbers.FromZigzag(number));
            value++;
        }
    }

    private static int WriteZeros(Span<byte> buffer, int at, ref int zeros)
    {
        if (zeros == 0)
        {
            return at;
        }

        buffer[at++] = 0;
        at = ShortNumbers.Write(buffer, at, (ulong)zeros);
        zeros = 0;
        return at;
    }
}
