using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>
/// The manager asks an OSD to prioritize the recovery or backfill of these PGs. The layout is known only from Ceph's source, not
/// from a capture.
/// </summary>
/// <param name="Options">A bit mask: 1 for recovery, 2 for backfill, 4 to cancel.</param>
public sealed record MOSDForceRecovery(Guid Fsid, IReadOnlyList<ShardedPgId> Pgs, byte Options) : Message, IMessage<MOSDForceRecovery>
{
    private const ushort CurrentVersion = 2;

    public static MessageKind KindOf => new(MessageType.OsdForceRecovery, CurrentVersion, CurrentVersion);

    public override MessageKind Kind => KindOf;

    public static MOSDForceRecovery Decode(ref WireReader front, ushort version)
    {
        var fsid = front.ReadUuid();
        var pgs = front.ReadList<ShardedPgId>();
        var options = front.ReadByte();
        return new MOSDForceRecovery(fsid, pgs, options);
    }

    public override void EncodeFront(WireWriter writer)
    {
        writer.WriteUuid(Fsid);
        writer.WriteList(Pgs);
        writer.WriteByte(Options);
    }
}
