using System.Numerics;
using System.Runtime.InteropServices;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Manager.Daemons;

/// <summary>Encodes the difference between two readings compactly, because most counters change little or not at all.</summary>
/// <remarks>
/// The values are in groups of 16, so that a query for one counter can skip the other groups. A group starts with a byte that has the
/// length of its remainder, which is empty if no value has changed. Otherwise it has a bit for each value that has changed, and then their
/// zigzag-encoded differences (<see cref="ShortNumbers"/>). Unchanged groups at the end are omitted.
/// </remarks>
internal static class CounterDelta
{
    private const int GroupSize = 16;
    private const int HeaderLength = 1 + sizeof(ushort);

    /// <summary>The size of the buffer that <see cref="Encode"/> needs for a reading.</summary>
    public static int MaxLength(int values) => (values * ShortNumbers.MaxLength) + (((values / GroupSize) + 1) * HeaderLength);

    /// <summary>Returns the part of the buffer that it has written.</summary>
    public static Span<byte> Encode(ReadOnlySpan<ulong> older, ReadOnlySpan<ulong> newer, Span<byte> buffer)
    {
        var (start, used) = (0, 0);
        for (var first = 0; first < newer.Length; first += GroupSize)
        {
            var (at, changed) = (start + HeaderLength, 0);
            var end = Math.Min(first + GroupSize, newer.Length);
            for (var i = first; i < end; i++)
            {
                if (newer[i] != older[i])
                {
                    changed |= 1 << (i - first);
                    at = ShortNumbers.Write(buffer, at, ShortNumbers.ToZigzag(unchecked((long)(newer[i] - older[i]))));
                }
            }

            if (changed == 0)
            {
                buffer[start++] = 0;
                continue;
            }

            buffer[start] = (byte)(at - start - 1);
            MemoryMarshal.Write(buffer[(start + 1)..], (ushort)changed);
            start = used = at;
        }

        return buffer[..used];
    }

    /// <summary>Turns the newer reading in <paramref name="values"/> into the older one.</summary>
    /// <param name="offset">Where the values start in the reading, if they are only a part of it.</param>
    public static void StepBack(ReadOnlySpan<byte> delta, Span<ulong> values, int offset = 0)
    {
        for (int start = 0, first = -offset; start < delta.Length && first < values.Length; start += 1 + delta[start], first += GroupSize)
        {
            if (first > -GroupSize && delta[start] != 0)
            {
                StepBackGroup(delta[start..], values, first);
            }
        }
    }

    /// <param name="first">The index of the group's first value in <paramref name="values"/>; negative if it precedes them.</param>
    private static void StepBackGroup(ReadOnlySpan<byte> group, Span<ulong> values, int first)
    {
        var at = HeaderLength;
        for (int changed = MemoryMarshal.Read<ushort>(group[1..]); changed != 0; changed &= changed - 1)
        {
            var index = first + BitOperations.TrailingZeroCount(changed);
            if (index >= values.Length)
            {
                return;
            }

            var difference = ShortNumbers.FromZigzag(ShortNumbers.Read(group, ref at));
            if (index >= 0)
            {
                values[index] = unchecked(values[index] - (ulong)difference);
            }
        }
    }
}
