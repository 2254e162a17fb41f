using System.Numerics;
using System.Runtime.Intrinsics;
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

    /// <summary>Turns the newer reading in <paramref name="values"/> into the older one.</summary>
    /// <param name="offset">Where the values start in the reading, if they are only a part of it.</param>
    public static void StepBack(ReadOnlySpan<byte> delta, Span<ulong> values, int offset = 0)
    {
        var (at, skipped) = Skip(delta, offset);
        var value = skipped - offset;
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

    /// <summary>Skips the first differences. Decoding them would take most of the time of a query for one counter.</summary>
    /// <returns>How much was skipped. A run of zeros is skipped whole, so there may be more values than requested.</returns>
    private static (int Bytes, int Values) Skip(ReadOnlySpan<byte> delta, int count)
    {
        var (at, skipped) = (0, 0);
        while (at < delta.Length && skipped < count)
        {
            if (delta[at] == 0)
            {
                at++;
                skipped += (int)ShortNumbers.Read(delta, ref at);
            }
            else if (FindNumberEnds(delta[at..]) is not 0 and var ends && skipped + BitOperations.PopCount(ends) <= count)
            {
                at += BitOperations.Log2(ends) + 1;
                skipped += BitOperations.PopCount(ends);
            }
            else
            {
                _ = ShortNumbers.Read(delta, ref at);
                skipped++;
            }
        }

        return (at, skipped);
    }

    /// <returns>A bit for each of the first 16 bytes that ends a varint, up to the first run of zeros; 0 for a shorter span.</returns>
    private static uint FindNumberEnds(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < Vector128<byte>.Count)
        {
            return 0;
        }

        // Only the last byte of a varint has its high bit clear, and only the number zero contains a zero byte.
        var block = Vector128.Create(bytes);
        var ends = (~block).ExtractMostSignificantBits();
        var zeros = Vector128.Equals(block, Vector128<byte>.Zero).ExtractMostSignificantBits();
        var beforeFirstZero = unchecked(zeros - 1) & ~zeros;
        return ends & beforeFirstZero;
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
