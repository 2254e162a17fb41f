using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>An inclusive range of epochs in which these OSDs were a PG's acting set and may have accepted writes.</summary>
public sealed record PastInterval(uint First, uint Last, IReadOnlyList<PgShard> Acting) : IWireType<PastInterval>
{
    private const byte Version = 1;

    public static int MinimumSize => 18;

    public static PastInterval Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var first = reader.ReadUInt32();
        var last = reader.ReadUInt32();
        var acting = reader.ReadList<PgShard>();
        reader.EndStruct(scope);
        return new PastInterval(first, last, acting);
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, Version);
        writer.WriteUInt32(First);
        writer.WriteUInt32(Last);
        writer.WriteList(Acting);
        writer.EndStruct(scope);
    }
}
