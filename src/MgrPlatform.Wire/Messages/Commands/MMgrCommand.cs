using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Commands;

/// <summary>A command for the active manager; input is in the data segment.</summary>
/// <param name="Fsid">The cluster's fsid. Clients often send zero.</param>
public sealed record MMgrCommand(Guid Fsid, IReadOnlyList<string> Command) : Message, IMessage<MMgrCommand>
{
    // "mgrp" and the number of the format. It distinguishes the caller from fields that a later Ceph may add.
    private const ulong CallerMarker = 0x00000001_7072676d;

    public static MessageKind KindOf => new(MessageType.MgrCommand, 1);

    public override MessageKind Kind => KindOf;

    /// <summary>
    /// An mgrp extension after Ceph's fields, where other managers ignore it. It cannot be part of the command's text, because other
    /// monitors relay that text unchanged, so a client could forge it.
    /// </summary>
    public RelayedCaller? Caller { get; init; }

    public static MMgrCommand Decode(ref WireReader front, ushort version)
    {
        var fsid = front.ReadUuid();
        var command = front.ReadList(Codecs.String);
        var hasCaller = front.Remaining >= sizeof(ulong) && front.ReadUInt64() == CallerMarker;
        var caller = hasCaller ? new RelayedCaller(front.ReadString(), front.Read<EntityAddress>()) : null;
        return new MMgrCommand(fsid, command) { Caller = caller };
    }

    public override void EncodeFront(WireWriter writer)
    {
        writer.WriteUuid(Fsid);
        writer.WriteList(Command, Codecs.String);
        if (Caller is not null)
        {
            writer.WriteUInt64(CallerMarker);
            writer.WriteString(Caller.Caps);
            writer.Write(Caller.Socket);
        }
    }
}
