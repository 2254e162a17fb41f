using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>
/// An OSD's request for OSD maps by epoch. It requests a full map, and waits for it, when the map that it built from an incremental
/// has the wrong CRC.
/// </summary>
/// <param name="FullFirst">The first epoch of the full maps, or 0 to request none.</param>
/// <param name="ChangesFirst">The first epoch of the incremental maps, or 0 to request none.</param>
public sealed record MMonGetOSDMap(ulong PaxosVersion, uint FullFirst, uint FullLast, uint ChangesFirst, uint ChangesLast)
    : Message, IMessage<MMonGetOSDMap>
{
    public static MessageKind KindOf => new(MessageType.MonGetOsdMap, 1);

    public override MessageKind Kind => KindOf;

    public static MMonGetOSDMap Decode(ref WireReader front, ushort version)
    {
        var paxosVersion = PaxosField.Read(ref front);
        var (fullFirst, fullLast) = (front.ReadUInt32(), front.ReadUInt32());
        return new MMonGetOSDMap(paxosVersion, fullFirst, fullLast, front.ReadUInt32(), front.ReadUInt32());
    }

    public override void EncodeFront(WireWriter writer)
    {
        PaxosField.Write(writer, PaxosVersion);
        writer.WriteUInt32(FullFirst);
        writer.WriteUInt32(FullLast);
        writer.WriteUInt32(ChangesFirst);
        writer.WriteUInt32(ChangesLast);
    }
}
