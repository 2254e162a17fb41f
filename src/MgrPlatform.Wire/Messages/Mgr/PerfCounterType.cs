using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>A counter's declaration.</summary>
/// <param name="Path">
/// For example <c>osd.op_w</c>. The path of a labeled counter (Tentacle) contains NUL bytes: the name and NUL, then the name, NUL, value
/// and NUL of each label, and then <c>.counter</c>.
/// </param>
public sealed record PerfCounterType(
    string Path, string Description, string Nick, PerfCounterKind Kind, byte Priority, PerfCounterUnit Unit)
    : IWireType<PerfCounterType>
{
    private const byte Version = 3;
    private const byte OldestReader = 1;

    public static int MinimumSize => 6;

    public static PerfCounterType Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        var path = reader.ReadString();
        var description = reader.ReadString();
        var nick = reader.ReadString();
        var kind = (PerfCounterKind)reader.ReadByte();
        var priority = reader.ReadByte();
        var unit = (PerfCounterUnit)reader.ReadByte();
        reader.EndStruct(scope);
        return new PerfCounterType(path, description, nick, kind, priority, unit);
    }

    /// <summary>Validates what <see cref="Decode"/> would read, without allocating.</summary>
    internal static void Skip(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        reader.ReadBlobSpan();
        reader.ReadBlobSpan();
        reader.ReadBlobSpan();
        reader.Skip(3 * sizeof(byte));
        reader.EndStruct(scope);
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.WriteString(Path);
        writer.WriteString(Description);
        writer.WriteString(Nick);
        writer.WriteByte((byte)Kind);
        writer.WriteByte(Priority);
        writer.WriteByte((byte)Unit);
        writer.EndStruct(scope);
    }
}
