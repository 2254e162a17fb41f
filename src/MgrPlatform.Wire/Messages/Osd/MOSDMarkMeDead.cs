using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>
/// An OSD that is marked down confirms that its previous instance has stopped serving I/O, so that peering need not wait for its
/// read leases.
/// </summary>
/// <param name="Epoch">The epoch as of which the instance was certainly dead.</param>
public sealed record MOSDMarkMeDead(ulong PaxosVersion, Guid Fsid, int Target, uint Epoch) : Message, IMessage<MOSDMarkMeDead>
{
    public static MessageKind KindOf => new(MessageType.OsdMarkMeDead, 1);

    public override MessageKind Kind => KindOf;

    public static MOSDMarkMeDead Decode(ref WireReader front, ushort version)
    {
        var paxosVersion = PaxosField.Read(ref front);
        var fsid = front.ReadUuid();
        var target = front.ReadInt32();
        var epoch = front.ReadUInt32();
        return new MOSDMarkMeDead(paxosVersion, fsid, target, epoch);
    }

    public override void EncodeFront(WireWriter writer)
    {
        PaxosField.Write(writer, PaxosVersion);
        writer.WriteUuid(Fsid);
        writer.WriteInt32(Target);
        writer.WriteUInt32(Epoch);
    }
}
