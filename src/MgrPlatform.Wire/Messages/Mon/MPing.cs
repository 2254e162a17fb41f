using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mon;

/// <summary>Asks a monitor whether it lives; the answer is the same message with a text.</summary>
/// <param name="Reply">JSON with the keys <c>health</c> and <c>mon_status</c>; absent in the question.</param>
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
