using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mon;

/// <summary>Checks that a monitor is alive. The reply is the same message with a status text.</summary>
/// <param name="Reply">JSON with the keys <c>health</c> and <c>mon_status</c>, or null in the request.</param>
public sealed record MPing(string? Reply) : Message, IMessage<MPing>
{
    public static MessageKind KindOf => new(MessageType.Ping, 1);

    public override MessageKind Kind => KindOf;

    public static MPing Decode(ref WireReader front, ushort version) => new(front.AtEnd ? null : front.ReadString());

    public override void EncodeFront(WireWriter writer)
    {
        if (Reply is not null)
        {
            writer.WriteString(Reply);
        }
    }
}
