using System.Text.Json;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The type and parameters of a cache tier's hit sets.</summary>
/// <param name="FalsePositiveMicro">
/// The false positive rate in millionths. It, the target size and the seed apply only to Bloom filters.
/// </param>
public readonly record struct HitSetParameters(HitSetKind Kind, uint FalsePositiveMicro, ulong TargetSize, ulong Seed)
    : IWireType<HitSetParameters>
{
    private const byte Version = 1;

    public static int MinimumSize => 7;

    public static HitSetParameters Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var kind = (HitSetKind)reader.ReadByte();
        var parameters = kind switch
        {
            HitSetKind.None or HitSetKind.ExplicitHash or HitSetKind.ExplicitObject => new HitSetParameters(kind, 0, 0, 0),
            HitSetKind.Bloom => DecodeBloom(ref reader),
            _ => throw new WireFormatException($"unknown hit set type {(int)kind}; expected 0 to 3", reader.Position),
        };
        reader.EndStruct(scope);
        return parameters;
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, Version);
        writer.WriteByte((byte)Kind);
        if (Kind == HitSetKind.Bloom) // The other kinds have no parameters, not even an empty structure.
        {
            var inner = writer.BeginStruct(Version, Version);
            writer.WriteUInt32(FalsePositiveMicro);
            writer.WriteUInt64(TargetSize);
            writer.WriteUInt64(Seed);
            writer.EndStruct(inner);
        }

        writer.EndStruct(scope);
    }

    internal void Dump(Utf8JsonWriter json)
    {
        json.WriteStartObject("hit_set_params");
        json.WriteString("type", Kind.ToName());
        if (Kind == HitSetKind.Bloom)
        {
            json.WriteReal("false_positive_probability", FalsePositiveMicro / 1_000_000.0);
            json.WriteNumber("target_size", TargetSize);
            json.WriteNumber("seed", Seed);
        }

        json.WriteEndObject();
    }

    private static HitSetParameters DecodeBloom(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var falsePositiveMicro = reader.ReadUInt32();
        var targetSize = reader.ReadUInt64();
        var seed = reader.ReadUInt64();
        reader.EndStruct(scope);
        return new HitSetParameters(HitSetKind.Bloom, falsePositiveMicro, targetSize, seed);
    }
}
