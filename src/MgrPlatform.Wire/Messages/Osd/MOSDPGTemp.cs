using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>An OSD's request for <c>pg_temp</c> mappings, so that other OSDs serve these PGs during backfill.</summary>
/// <param name="Epoch">The epoch of the map on which the request is based.</param>
/// <param name="Pgs">The requested acting set of each PG. An empty list removes the PG's <c>pg_temp</c> mapping.</param>
/// <param name="Forced">Whether to publish the mappings even if the map already has them.</param>
public sealed record MOSDPGTemp(ulong PaxosVersion, uint Epoch, IReadOnlyDictionary<PgId, int[]> Pgs, bool Forced)
    : Message, IMessage<MOSDPGTemp>
{
    private const ushort ForcedVersion = 2;

    private static readonly Codec<int[]> Osds = Codecs.List(Codecs.Int32);

    public static MessageKind KindOf => new(MessageType.OsdPgTemp, ForcedVersion);

    public override MessageKind Kind => KindOf;

    public static MOSDPGTemp Decode(ref WireReader front, ushort version)
    {
        var paxosVersion = PaxosField.Read(ref front);
        var epoch = front.ReadUInt32();
        var pgs = front.ReadMap(Codecs.Of<PgId>(), Osds);
        var forced = version >= ForcedVersion && front.ReadBool();
        return new MOSDPGTemp(paxosVersion, epoch, pgs, forced);
    }

    public override void EncodeFront(WireWriter writer)
    {
        PaxosField.Write(writer, PaxosVersion);
        writer.WriteUInt32(Epoch);
        writer.WriteMap(Pgs, Codecs.Of<PgId>(), Osds);
        writer.WriteBool(Forced);
    }
}
