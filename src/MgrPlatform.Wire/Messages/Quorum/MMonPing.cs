using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Quorum;

/// <summary>A connectivity check between monitors. They send it continuously, whatever the election strategy.</summary>
/// <param name="Stamp">When the ping was sent. The reply echoes it.</param>
/// <param name="Scores">The sender's connectivity scores.</param>
/// <param name="Padding">The number of zero bytes appended, to test whether large frames get through.</param>
public sealed record MMonPing(MonPingOperation Operation, UTime Stamp, ConnectionTracker? Scores, int Padding) : Message, IMessage<MMonPing>
{
    public static MessageKind KindOf => new(MessageType.MonPing, 1);

    public override MessageKind Kind => KindOf;

    /// <summary>If set, it is sent instead of the padding.</summary>
    public MonLinkReport? Links { get; init; }

    public static MMonPing Decode(ref WireReader front, ushort version)
    {
        var operation = (MonPingOperation)front.ReadByte();
        var stamp = front.Read<UTime>();
        var scores = front.ReadOptionalBlob(static (ref r) => r.Read<ConnectionTracker>());
        var padding = front.ReadBlobMemory();
        return new MMonPing(operation, stamp, scores, padding.Length) { Links = MonLinkReport.FromPadding(padding) };
    }

    public override void EncodeFront(WireWriter writer)
    {
        writer.WriteByte((byte)Operation);
        writer.Write(Stamp);
        writer.WriteOptionalBlob(Scores, static (w, scores) => scores.Encode(w));
        if (Links is not null)
        {
            writer.WriteBlob(Links, static (w, links) => links.Encode(w));
            return;
        }

        writer.WriteUInt32((uint)Padding);
        writer.WriteZeros(Padding);
    }
}
