using System.Collections.ObjectModel;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>A monitor's request to an OSD to create PGs.</summary>
/// <param name="Epoch">The OSD waits until it has this map epoch before it creates them.</param>
/// <param name="Histories">
/// Each PG's history and past intervals as of <paramref name="Epoch"/>. OSDs of 18.2 and later do not create a PG without them.
/// </param>
public sealed record MOSDPGCreate2(
    uint Epoch,
    IReadOnlyDictionary<ShardedPgId, PgCreation> Pgs,
    IReadOnlyDictionary<ShardedPgId, (PgHistory History, PastIntervals PastIntervals)> Histories) : Message, IMessage<MOSDPGCreate2>
{
    private const ushort HistoryVersion = 2;

    private static readonly Codec<(PgHistory History, PastIntervals PastIntervals)> HistoryCodec =
        Codecs.Pair(Codecs.Of<PgHistory>(), Codecs.Of<PastIntervals>());

    public static MessageKind KindOf => new(MessageType.OsdPgCreate2, HistoryVersion);

    public override MessageKind Kind => KindOf;

    public static MOSDPGCreate2 Decode(ref WireReader front, ushort version)
    {
        var epoch = front.ReadUInt32();
        var pgs = front.ReadMap(Codecs.Of<ShardedPgId>(), Codecs.Of<PgCreation>());
        IReadOnlyDictionary<ShardedPgId, (PgHistory History, PastIntervals PastIntervals)> histories = version >= HistoryVersion
            ? front.ReadMap(Codecs.Of<ShardedPgId>(), HistoryCodec)
            : ReadOnlyDictionary<ShardedPgId, (PgHistory History, PastIntervals PastIntervals)>.Empty;
        return new MOSDPGCreate2(epoch, pgs, histories);
    }

    public override void EncodeFront(WireWriter writer)
    {
        writer.WriteUInt32(Epoch);
        writer.WriteMap(Pgs, Codecs.Of<ShardedPgId>(), Codecs.Of<PgCreation>());
        writer.WriteMap(Histories, Codecs.Of<ShardedPgId>(), HistoryCodec);
    }
}
