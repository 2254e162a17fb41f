using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>
/// Decodes a report's counter values into plain numbers. Unlike <see cref="PerfCounterSession"/> it allocates nothing, which matters with
/// thousands of sessions.
/// </summary>
public static class PackedCounters
{
    private const byte Version = 1;

    /// <summary>Reads one number for each counter. For an average it reads two: the sum and the number of samples.</summary>
    /// <param name="kinds">The kinds of the counters, sorted by their paths.</param>
    /// <param name="values">Must have exactly the length that the kinds require.</param>
    /// <exception cref="WireFormatException">The number of values does not match the declared counters.</exception>
    public static void Unpack(ReadOnlySpan<byte> packed, ReadOnlySpan<PerfCounterKind> kinds, Span<ulong> values)
    {
        var reader = new WireReader(packed);
        var scope = reader.BeginStruct(Version);
        var next = 0;
        foreach (var kind in kinds)
        {
            values[next++] = reader.ReadUInt64();
            if ((kind & PerfCounterKind.Average) != 0)
            {
                values[next++] = reader.ReadUInt64();
                reader.Skip(sizeof(ulong)); // The same count again.
            }
        }

        if (!reader.AtEnd)
        {
            throw new WireFormatException(
                $"{reader.Remaining} bytes are left after the values of {kinds.Length} declared counters", reader.Position);
        }

        reader.EndStruct(scope);
    }
}
