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

    /// <summary>Encodes the image with these PGs instead of <see cref="Pgs"/>, directly into memory of the final size.</summary>
    /// <param name="pgs">It is enumerated twice.</param>
    /// <param name="allocate">Returns memory of exactly the given length.</param>
    public Memory<byte> EncodeWith(
        IEnumerable<KeyValuePair<PgId, PgInfo>> pgs, Func<PgId, PgCounters> countersOf, Func<long, Memory<byte>> allocate)
    {
        var tail = new WireWriter();
        EncodeAfterPgs(tail);
        var count = 0u;
        long length = MinimumSize + sizeof(ulong) + sizeof(uint) + tail.Length;
        foreach (var (_, info) in pgs)
        {
            count++;
            length += PgId.MinimumSize + PgStatEncoder.LengthOf(info);
        }

        var encoded = allocate(length);
        var free = encoded.Span;
        var writer = new WireWriter();
        writer.WriteByte(Version);
        writer.WriteByte(Version);
        writer.WriteUInt32((uint)(length - MinimumSize));
        writer.WriteUInt64(MapVersion);
        writer.WriteUInt32(count);
        Move(writer, ref free);
        foreach (var (id, info) in pgs)
        {
            writer.Write(id);
            PgStatEncoder.Write(writer, info, countersOf(id));
            Move(writer, ref free);
        }

        Move(tail, ref free);

        // The memory may be uninitialized, so a part that was not written must never be sent.
        return free.IsEmpty ? encoded : throw new InvalidOperationException($"the PG map is {free.Length} bytes shorter than computed");
    }

    private static void Move(WireWriter from, ref Span<byte> to)
    {
        from.Written.CopyTo(to);
        to = to[from.Length..];
        from.Clear();
    }

    private void EncodeAfterPgs(WireWriter writer)
    {
        writer.WriteMap(Osds, Codecs.Int32, Codecs.Of<OsdStat>());
        writer.WriteUInt32(LastOsdMapEpoch);
        writer.WriteUInt32(LastScan);
        writer.Write(Stamp);
        writer.WriteMap(PoolStatfs, PoolAndOsd, Codecs.Of<StoreStatfs>());
    }
}
