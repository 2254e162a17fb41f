using System.Collections;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>
/// Counter declarations that are validated when they are read and decoded on first use. After a failover thousands of daemons send the
/// same ones, and comparing <see cref="Bytes"/> is much cheaper than decoding each copy.
/// </summary>
public sealed class EncodedCounterTypes : IReadOnlyList<PerfCounterType>
{
    private EncodedCounterTypes(ReadOnlyMemory<byte> bytes, int count) => (Bytes, Count) = (bytes, count);

    /// <summary>Part of the message's memory.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    public int Count { get; }

    private PerfCounterType[] Decoded => field ??= Decode();

    public PerfCounterType this[int index] => Decoded[index];

    public IEnumerator<PerfCounterType> GetEnumerator() => Decoded.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal static IReadOnlyList<PerfCounterType> Read(ref WireReader reader)
    {
        var ahead = reader;
        var count = ahead.ReadCount(PerfCounterType.MinimumSize);
        for (var i = 0; i < count; i++)
        {
            PerfCounterType.Skip(ref ahead);
        }

        var bytes = reader.ReadMemory(ahead.Position - reader.Position);
        return count == 0 ? Array.Empty<PerfCounterType>() : new EncodedCounterTypes(bytes, count);
    }

    private PerfCounterType[] Decode()
    {
        var reader = new WireReader(Bytes.Span);
        return reader.ReadList<PerfCounterType>();
    }
}
