using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The changes from one OSD map epoch to the next. <see cref="OsdMapUpdate.Apply"/> applies them.</summary>
/// <param name="Crc">The incremental's own checksum, as decoded. <see cref="Encode"/> recomputes it.</param>
/// <param name="FullCrc">The checksum of the resulting full map.</param>
public sealed record OsdMapIncremental(OsdIncrementalClientPart Client, OsdIncrementalDaemonPart Daemons, uint Crc, uint FullCrc)
    : IWireType<OsdMapIncremental>
{
    private const byte Version = 8;
    private const byte OldestReader = 7;
    private const int TailSize = 2 * sizeof(uint);

    public static int MinimumSize => 6;

    public uint Epoch => Client.Epoch;

    public static OsdMapIncremental Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        var client = reader.Read<OsdIncrementalClientPart>();
        var daemons = reader.Read<OsdIncrementalDaemonPart>();
        var crc = reader.ReadUInt32();
        var fullCrc = reader.ReadUInt32();
        reader.EndStruct(scope);
        return new OsdMapIncremental(client, daemons, crc, fullCrc);
    }

    public void Encode(WireWriter writer)
    {
        var start = writer.Length;
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.Write(Client);
        writer.Write(Daemons);
        writer.WriteUInt32(0);
        writer.WriteUInt32(FullCrc);
        writer.EndStruct(scope);
        var crcAt = writer.Length - TailSize;
        writer.SetUInt32(crcAt, ComputeCrc(writer.Written[start..]));
    }

    /// <summary>Whether an incremental's own checksum is correct. The span must contain exactly one incremental.</summary>
    public static bool HasValidCrc(ReadOnlySpan<byte> incremental) =>
        incremental.Length > TailSize && new WireReader(incremental[^TailSize..]).ReadUInt32() == ComputeCrc(incremental);

    // The checksum covers every byte except itself, including the full map's checksum that follows it.
    private static uint ComputeCrc(ReadOnlySpan<byte> incremental) =>
        Crc32C.Append(Crc32C.Append(Crc32C.SegmentSeed, incremental[..^TailSize]), incremental[^sizeof(uint)..]);
}
