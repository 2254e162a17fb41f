using System.Buffers.Binary;

namespace MgrPlatform.Wire.Primitives;

/// <summary>Parses the DNS SRV records that are used to discover monitors.</summary>
public static class ServiceRecords
{
    public const int Type = 33;

    private const int HeaderBytes = 12;
    private const int Pointer = 0xc0;
    private const int MaxLabels = 128;

    /// <summary>
    /// Returns the SRV records (RFC 2782) of a DNS response as <c>host:port</c>, in order of priority. A malformed response yields
    /// an empty list.
    /// </summary>
    public static IReadOnlyList<string> Read(ReadOnlySpan<byte> reply)
    {
        List<(int Priority, string Target)> found = [];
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

        return [.. found.OrderBy(static record => record.Priority).Select(static record => record.Target)];
    }

    private static int Number(ReadOnlySpan<byte> reply, int at) => BinaryPrimitives.ReadUInt16BigEndian(reply[at..]);

    /// <summary>
    /// Reads a DNS name, following compression pointers. The number of steps is limited, because a malicious response can contain a
    /// pointer loop.
    /// </summary>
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
