using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Health;

/// <summary>A health check that the operator has muted, as stored by the monitors.</summary>
/// <param name="Until">When the mute expires, or zero if it does not.</param>
/// <param name="Sticky">Whether the mute remains when the check clears or gets worse.</param>
public sealed record HealthMute(string Code, UTime Until, bool Sticky, string Summary, long Count) : IWireType<HealthMute>
{
    private const byte Version = 1;

    public static int MinimumSize => 6;

    public static HealthMute Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var code = reader.ReadString();
        var until = reader.Read<UTime>();
        var sticky = reader.ReadBool();
        var summary = reader.ReadString();
        var count = reader.ReadInt64();
        reader.EndStruct(scope);
        return new HealthMute(code, until, sticky, summary, count);
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, Version);
        writer.WriteString(Code);
        writer.Write(Until);
        writer.WriteBool(Sticky);
        writer.WriteString(Summary);
        writer.WriteInt64(Count);
        writer.EndStruct(scope);
    }
}
