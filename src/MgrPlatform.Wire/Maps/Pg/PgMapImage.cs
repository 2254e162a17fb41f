using System.Buffers;
using System.Buffers.Binary;
using System.Collections.ObjectModel;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>All PG and OSD statistics of the active manager, as <c>ceph pg getmap</c> returns them.</summary>
public sealed record PgMapImage : IWireType<PgMapImage>
{
    private const byte Version = 8;

    private static readonly Codec<(long Pool, int Osd)> PoolAndOsd = Codecs.Pair(Codecs.Int64, Codecs.Int32);

    public static int MinimumSize => 6;

    public ulong MapVersion { get; init; }

    public IReadOnlyDictionary<PgId, PgStat> Pgs { get; init; } = ReadOnlyDictionary<PgId, PgStat>.Empty;

    public IReadOnlyDictionary<int, OsdStat> Osds { get; init; } = ReadOnlyDictionary<int, OsdStat>.Empty;

    /// <summary>This and <see cref="LastScan"/> are always zero since Luminous.</summary>
    public uint LastOsdMapEpoch { get; init; }

    public uint LastScan { get; init; }

    public UTime Stamp { get; init; }

    /// <summary>The space that each pool uses on each OSD.</summary>
    public IReadOnlyDictionary<(long Pool, int Osd), StoreStatfs> PoolStatfs { get; init; } =
        ReadOnlyDictionary<(long Pool, int Osd), StoreStatfs>.Empty;

    public static PgMapImage Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var image = new PgMapImage
        {
            MapVersion = reader.ReadUInt64(),
            Pgs = reader.ReadMap(Codecs.Of<PgId>(), Codecs.Of<PgStat>()),
            Osds = reader.ReadMap(Codecs.Int32, Codecs.Of<OsdStat>()),
            LastOsdMapEpoch = reader.ReadUInt32(),
            LastScan = reader.ReadUInt32(),
            Stamp = reader.Read<UTime>(),
            PoolStatfs = reader.ReadMap(PoolAndOsd, Codecs.Of<StoreStatfs>()),
        };
        reader.EndStruct(scope);
        return image;
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, Version);
        writer.WriteUInt64(MapVersion);
        writer.WriteMap(Pgs, Codecs.Of<PgId>(), Codecs.Of<PgStat>());
        EncodeAfterPgs(writer);
        writer.EndStruct(scope);
    }

    /// <summary>Appends one PG to what <see cref="EncodeWith"/> encodes.</summary>
    public delegate void PgWriter(PgId id, PgInfo info, in PgCounters counters);

    /// <summary>
    /// Encodes the image with other PGs, one at a time, so that they are never all in memory. <see cref="SetLength"/> completes the output.
    /// </summary>
    /// <param name="writePgs">Must call its argument <paramref name="count"/> times.</param>
    public void EncodeWith(Action<PgWriter> writePgs, int count, IBufferWriter<byte> output)
    {
        var writer = new WireWriter();
        writer.BeginStruct(Version, Version);
        writer.WriteUInt64(MapVersion);
        writer.WriteUInt32((uint)count);
        writePgs((id, info, in counters) =>
        {
            writer.Write(id);
            PgStatEncoder.Write(writer, info, counters);
            output.Write(writer.Written);
            writer.Clear();
        });
        EncodeAfterPgs(writer);
        output.Write(writer.Written);
    }

    /// <summary>Fills in the length field of what <see cref="EncodeWith"/> wrote.</summary>
    public static void SetLength(Span<byte> encoded) =>
        BinaryPrimitives.WriteInt32LittleEndian(encoded[(MinimumSize - sizeof(int))..], encoded.Length - MinimumSize);

    private void EncodeAfterPgs(WireWriter writer)
    {
        writer.WriteMap(Osds, Codecs.Int32, Codecs.Of<OsdStat>());
        writer.WriteUInt32(LastOsdMapEpoch);
        writer.WriteUInt32(LastScan);
        writer.Write(Stamp);
        writer.WriteMap(PoolStatfs, PoolAndOsd, Codecs.Of<StoreStatfs>());
    }
}
