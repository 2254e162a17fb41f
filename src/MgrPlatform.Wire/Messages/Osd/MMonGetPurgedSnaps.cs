using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>
/// A new or returning OSD asks which snapshots were purged in a range of epochs. It does not boot until it has the reply.
/// </summary>
public sealed record MMonGetPurgedSnaps(ulong PaxosVersion, uint First, uint Last) : Message, IMessage<MMonGetPurgedSnaps>
{
    public static MessageKind KindOf => new(MessageType.MonGetPurgedSnaps, 1);

    public override MessageKind Kind => KindOf;

    public static MMonGetPurgedSnaps Decode(ref WireReader front, ushort version)
    {
        var paxosVersion = PaxosField.Read(ref front);
        var first = front.ReadUInt32();
        return new MMonGetPurgedSnaps(paxosVersion, first, front.ReadUInt32());
    }

    public override void EncodeFront(WireWriter writer)
    {
        PaxosField.Write(writer, PaxosVersion);
        writer.WriteUInt32(First);
        writer.WriteUInt32(Last);
    }
}
