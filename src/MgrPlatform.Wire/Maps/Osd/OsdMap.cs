using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// The OSDs and pools of a cluster. Clients read the first part, and only daemons read the second. Daemons compare the checksum of the
/// encoding to verify that they have the same map.
/// </summary>
/// <param name="Crc">The checksum that was decoded. <see cref="Encode"/> recomputes it.</param>
public sealed partial record OsdMap(OsdMapClientPart Client, OsdMapDaemonPart Daemons, uint Crc) : IWireType<OsdMap>
{
    private const byte Version = 8;
    private const byte OldestReader = 7;

    public static int MinimumSize => 6;

    public uint Epoch => Client.Epoch;

    public static OsdMap Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        var client = reader.Read<OsdMapClientPart>();
        var daemons = reader.Read<OsdMapDaemonPart>();
        var crc = reader.ReadUInt32();
        reader.EndStruct(scope);
        return new OsdMap(client, daemons, crc);
    }

    public void Encode(WireWriter writer)
    {
        var start = writer.Length;
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.Write(Client);
        writer.Write(Daemons);
        writer.WriteUInt32(0);
        writer.EndStruct(scope);
        var crcAt = writer.Length - sizeof(uint);
        writer.SetUInt32(crcAt, Crc32C.Append(Crc32C.SegmentSeed, writer.Written[start..crcAt]));
    }

    /// <summary>The checksum at the end of a map's bytes.</summary>
    public static uint CrcOf(ReadOnlySpan<byte> map) => new WireReader(map[^sizeof(uint)..]).ReadUInt32();

    /// <summary>Whether the checksum at the end of an encoded map is correct. The span must contain exactly one map.</summary>
    public static bool HasValidCrc(ReadOnlySpan<byte> map) =>
        map.Length > sizeof(uint)
        && CrcOf(map) == Crc32C.Append(Crc32C.SegmentSeed, map[..^sizeof(uint)]);
}
