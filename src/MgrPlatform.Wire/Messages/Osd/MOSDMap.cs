using System.Collections.ObjectModel;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>Full or incremental OSD maps by epoch. They stay encoded, so a receiver with newer maps need not decode them.</summary>
/// <param name="Incrementals">Encoded <see cref="OsdMapIncremental"/> values, by epoch.</param>
/// <param name="Maps">Encoded <see cref="OsdMap"/> values, by epoch.</param>
/// <param name="Oldest">The oldest epoch that the monitors keep.</param>
/// <param name="GapRemovedSnaps">Snapshots that were removed in epochs which the monitors no longer have.</param>
public sealed record MOSDMap(
    Guid Fsid,
    IReadOnlyDictionary<uint, byte[]> Incrementals,
    IReadOnlyDictionary<uint, byte[]> Maps,
    uint Oldest,
    uint Newest,
    IReadOnlyDictionary<long, SnapInterval[]> GapRemovedSnaps) : Message, IMessage<MOSDMap>
{
    private const ushort RangeVersion = 2;
    private const ushort GapVersion = 4;
    private const ushort OldestReaderVersion = 3;

    private Features _writtenFor;

    public static MessageKind KindOf => new(MessageType.OsdMap, GapVersion, OldestReaderVersion);

    public override MessageKind Kind => KindOf;

    /// <summary>Records the features that the maps were encoded for. They are re-encoded for a peer that cannot read them.</summary>
    public MOSDMap WrittenFor(Features features) => this with { _writtenFor = features };

    public static MOSDMap Decode(ref WireReader front, ushort version)
    {
        var fsid = front.ReadUuid();
        var incrementals = front.ReadMap(Codecs.UInt32, Codecs.Blob);
        var maps = front.ReadMap(Codecs.UInt32, Codecs.Blob);
        var oldest = version >= RangeVersion ? front.ReadUInt32() : 0;
        var newest = version >= RangeVersion ? front.ReadUInt32() : 0;
        IReadOnlyDictionary<long, SnapInterval[]> gap = version >= GapVersion
            ? front.ReadMap(Codecs.Int64, OsdMapCodecs.Snaps)
            : ReadOnlyDictionary<long, SnapInterval[]>.Empty;
        return new MOSDMap(fsid, incrementals, maps, oldest, newest, gap);
    }

    public override void EncodeFront(WireWriter writer)
    {
        var peer = writer.Features;
        var canRead = !peer.IsOldKernel() && peer.HasFlag(_writtenFor & Features.ServerTentacle);
        writer.WriteUuid(Fsid);
        writer.WriteMap(canRead ? Incrementals : Each(Incrementals, peer, RewriteIncremental), Codecs.UInt32, Codecs.Blob);
        writer.WriteMap(canRead ? Maps : Each(Maps, peer, RewriteMap), Codecs.UInt32, Codecs.Blob);
        writer.WriteUInt32(Oldest);
        writer.WriteUInt32(Newest);
        writer.WriteMap(GapRemovedSnaps, Codecs.Int64, OsdMapCodecs.Snaps);
    }

    private static OrderedDictionary<uint, byte[]> Each(
        IReadOnlyDictionary<uint, byte[]> maps, Features peer, Func<byte[], Features, byte[]> rewrite) =>
        new(maps.Select(map => KeyValuePair.Create(map.Key, rewrite(map.Value, peer))));

    private static byte[] RewriteMap(byte[] bytes, Features peer) => WireWriter.Encode(new WireReader(bytes).Read<OsdMap>(), peer);

    private static byte[] RewriteIncremental(byte[] bytes, Features peer)
    {
        var incremental = new WireReader(bytes).Read<OsdMapIncremental>();
        var fullMap = incremental.Client.FullMap is [] ? [] : RewriteMap(incremental.Client.FullMap, peer);
        return WireWriter.Encode(incremental with { Client = incremental.Client with { FullMap = fullMap } }, peer);
    }
}
