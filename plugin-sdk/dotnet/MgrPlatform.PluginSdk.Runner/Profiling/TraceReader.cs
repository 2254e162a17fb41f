using System.Text;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>Reads the events of one provider from a trace of this 64-bit process, in version 4 of the NetTrace format.</summary>
internal sealed class TraceReader(Stream trace, string provider) : BinaryReader(trace)
{
    private const byte BeginObject = 5;
    private const int TraceObjectBytes = 48;
    private const int GuidBytes = 16;

    private readonly Dictionary<int, int> _eventIds = []; // By metadata ID.
    private readonly Dictionary<int, long[]> _stacks = [];

    /// <summary>The fields that an event's header has. Each other field is the same as in the previous event of the block.</summary>
    [Flags]
    private enum Fields
    {
        Metadata = 1,
        Capture = 2,
        Thread = 4,
        Stack = 8,
        Activity = 16,
        RelatedActivity = 32,
        PayloadSize = 128,
    }

    private static ReadOnlySpan<byte> Signature => "Nettrace\u0014\0\0\0!FastSerialization.1"u8;

    /// <summary>When an event is returned, this reader is at the start of its payload.</summary>
    public IEnumerable<TraceEvent> ReadEvents()
    {
        RequireFormat(Signature.SequenceEqual(ReadBytes(Signature.Length)));
        while (ReadByte() == BeginObject)
        {
            var (type, end) = ReadObjectHeader();
            if (type == "StackBlock")
            {
                ReadStacks();
            }

            foreach (var header in type is "EventBlock" or "MetadataBlock" ? ReadHeaders(end) : [])
            {
                if (header.Metadata == 0)
                {
                    ReadMetadata();
                }
                else if (_eventIds.TryGetValue(header.Metadata, out var id))
                {
                    yield return new TraceEvent(id, header.Thread, header.Timestamp, _stacks.GetValueOrDefault(header.Stack, []));
                }
            }

            BaseStream.Position = end + 1; // After the object's end tag.
        }
    }

    public void Skip(long bytes) => BaseStream.Position += bytes;

    /// <summary>Reads null-terminated UTF-16.</summary>
    public string ReadName()
    {
        var name = new StringBuilder();
        while (ReadUInt16() is not 0 and var unit)
        {
            name.Append((char)unit);
        }

        return name.ToString();
    }

    private static void RequireFormat(bool isKnown)
    {
        if (!isKnown)
        {
            throw new NotSupportedException($".NET {Environment.Version} writes a trace format that the profiler cannot read");
        }
    }

    private (string Type, long End) ReadObjectHeader()
    {
        Skip(2 + sizeof(int)); // Two tags and the version.
        var oldestReader = ReadInt32();
        var type = Encoding.UTF8.GetString(ReadBytes(ReadInt32()));
        Skip(1);
        RequireFormat(oldestReader <= (type == "Trace" ? 4 : 2));
        if (type == "Trace")
        {
            return (type, BaseStream.Position + TraceObjectBytes);
        }

        var size = ReadInt32();
        Skip(-BaseStream.Position & 3); // A block is aligned to 4 bytes.
        return (type, BaseStream.Position + size);
    }

    private void ReadStacks()
    {
        var firstId = ReadInt32();
        foreach (var id in Enumerable.Range(firstId, ReadInt32()))
        {
            var stack = _stacks[id] = new long[ReadInt32() / sizeof(long)];
            for (var depth = 0; depth < stack.Length; depth++)
            {
                stack[depth] = ReadInt64();
            }
        }
    }

    private void ReadMetadata()
    {
        var metadata = ReadInt32();
        if (ReadName() == provider)
        {
            _eventIds[metadata] = ReadInt32();
        }
    }

    private IEnumerable<Header> ReadHeaders(long end)
    {
        var next = BaseStream.Position + ReadUInt16();
        var isCompressed = (ReadUInt16() & 1) != 0;
        RequireFormat(isCompressed);
        Header header = default;
        while (next < end)
        {
            BaseStream.Position = next;
            header = ReadHeader(header);
            next = BaseStream.Position + header.PayloadSize;
            yield return header;
        }
    }

    private Header ReadHeader(Header previous)
    {
        var fields = (Fields)ReadByte();
        var metadata = fields.HasFlag(Fields.Metadata) ? Read7BitEncodedInt() : previous.Metadata;
        if (fields.HasFlag(Fields.Capture))
        {
            _ = Read7BitEncodedInt(); // The sequence number.
            _ = Read7BitEncodedInt64(); // The thread that wrote the event.
            _ = Read7BitEncodedInt(); // Its CPU.
        }

        var thread = fields.HasFlag(Fields.Thread) ? (int)Read7BitEncodedInt64() : previous.Thread;
        var stack = fields.HasFlag(Fields.Stack) ? Read7BitEncodedInt() : previous.Stack;
        var timestamp = previous.Timestamp + Read7BitEncodedInt64();
        Skip((fields.HasFlag(Fields.Activity) ? GuidBytes : 0) + (fields.HasFlag(Fields.RelatedActivity) ? GuidBytes : 0));
        var payloadSize = fields.HasFlag(Fields.PayloadSize) ? Read7BitEncodedInt() : previous.PayloadSize;
        return new Header(metadata, thread, stack, timestamp, payloadSize);
    }

    /// <param name="Thread">The kernel's ID.</param>
    /// <param name="Timestamp">On the clock of <see cref="System.Diagnostics.Stopwatch"/>.</param>
    /// <param name="Stack">Code addresses, innermost first.</param>
    public sealed record TraceEvent(int Id, int Thread, long Timestamp, long[] Stack);

    private readonly record struct Header(int Metadata, int Thread, int Stack, long Timestamp, int PayloadSize);
}
