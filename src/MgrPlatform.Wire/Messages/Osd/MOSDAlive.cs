using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>An OSD's request to raise its <c>up_thru</c> epoch in the OSD map.</summary>
/// <param name="PaxosVersion">The epoch of the OSD's current map.</param>
public sealed record MOSDAlive(ulong PaxosVersion, uint Want) : Message, IMessage<MOSDAlive>
{
    public static MessageKind KindOf => new(MessageType.OsdAlive, 1);

    public override MessageKind Kind => KindOf;

    public static MOSDAlive Decode(ref WireReader front, ushort version)
    {
        var paxosVersion = PaxosField.Read(ref front);
        var want = front.ReadUInt32();
        return new MOSDAlive(paxosVersion, want);
    }

    public override void EncodeFront(WireWriter writer)
    {
        PaxosField.Write(writer, PaxosVersion);
        writer.WriteUInt32(Want);
    }
}
