using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>
/// An OSD reports that the PGs of a pool's next merge are quiesced or, if <see cref="Ready"/> is false, that they cannot be merged
/// now.
/// </summary>
/// <param name="SourceVersion">The last write to the source PG, which the merge removes.</param>
/// <param name="TargetVersion">The last write to the target PG, which absorbs the source.</param>
public sealed record MOSDPGReadyToMerge(
    ulong PaxosVersion, PgId Pg, EVersion SourceVersion, EVersion TargetVersion, uint LastEpochStarted, uint LastEpochClean, bool Ready)
    : Message, IMessage<MOSDPGReadyToMerge>
{
    public static MessageKind KindOf => new(MessageType.OsdPgReadyToMerge, 1);

    public override MessageKind Kind => KindOf;

    public static MOSDPGReadyToMerge Decode(ref WireReader front, ushort version)
    {
        var paxosVersion = PaxosField.Read(ref front);
        var pg = front.Read<PgId>();
        var source = front.Read<EVersion>();
        var target = front.Read<EVersion>();
        var started = front.ReadUInt32();
        var clean = front.ReadUInt32();
        return new MOSDPGReadyToMerge(paxosVersion, pg, source, target, started, clean, front.ReadBool());
    }

    public override void EncodeFront(WireWriter writer)
    {
        PaxosField.Write(writer, PaxosVersion);
        writer.Write(Pg);
        writer.Write(SourceVersion);
        writer.Write(TargetVersion);
        writer.WriteUInt32(LastEpochStarted);
        writer.WriteUInt32(LastEpochClean);
        writer.WriteBool(Ready);
    }
}
