using System.Buffers.Binary;

namespace MgrPlatform.Wire.Primitives;

/// <summary>SRV records of DNS, by which monitors may be found.</summary>
public static class ServiceRecords
{
    public const int Type = 33;

    private const int HeaderBytes = 12;
    private const int Pointer = 0xc0;
    private const int MaxLabels = 128;

    /// <summary>The records of an answer (RFC 2782) as <c>host:port</c>, the preferred ones first; none of a damaged one.</summary>
    public static IReadOnlyList<string> Read(ReadOnlySpan<byte> reply)
    {
        List<(int Priority, string Place)> found = [];
        try
        {
            var at = HeaderBytes;
            for (var questions = Number(reply, 4); questions > 0; questions--)
            {
                at += Name(reply, at).Length + 4;
            }

            for (var records = Number(reply, 6); records > 0; records--)
            {
                at += Name(reply, at).Length;
                if (Number(reply, at) == Type)
                {
                    found.Add((Number(reply, at + 10), $"{Name(reply, at + 16).Text}:{Number(reply, at + 14)}"));
                }

                at += 10 + Number(reply, at + 8);
            }
        }
        catch (ArgumentOutOfRangeException)
        {
            return [];
        }

        return [.. found.OrderBy(static record => record.Priority).Select(static record => record.Place)];
    }

    private static int Number(ReadOnlySpan<byte> reply, int at) => BinaryPrimitives.ReadUInt16BigEndian(reply[at..]);

    /// <summary>A name may end with a pointer to the rest of it, and a hostile one points in a circle.</summary>
    private static (string Text, int Length) Name(ReadOnlySpan<byte> reply, int start)
    {
        List<string> labels = [];
        int? end = null;
        var at = start;
        for (var steps = 0; reply.Slice(at, 1)[0] is > 0 and var length; steps++)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(steps, MaxLabels);
            if (length >= Pointer)
            {
                end ??= at + 2;
                at = Number(reply, at) - (Pointer << 8);
            }
            else
            {
                labels.Add(System.Text.Encoding.ASCII.GetString(reply.Slice(at + 1, length)));
                at += 1 + length;
            }
        }

        return (string.Join('.', labels), (end ?? at + 1) - start);
    }
}
