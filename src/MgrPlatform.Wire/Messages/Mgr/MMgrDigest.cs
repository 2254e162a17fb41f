using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>The monitor status and the cluster's health as JSON. The monitors send it to the active manager every five seconds.</summary>
public sealed record MMgrDigest(string MonStatus, string Health) : Message, IMessage<MMgrDigest>
{
    public static MessageKind KindOf => new(MessageType.MgrDigest, 1);

    public override MessageKind Kind => KindOf;

    public static MMgrDigest Decode(ref WireReader front, ushort version)
    {
        var monStatus = front.ReadString();
        var health = front.ReadString();
        return new MMgrDigest(monStatus, health);
    }

    public override void EncodeFront(WireWriter writer)
    {
        writer.WriteString(MonStatus);
        writer.WriteString(Health);
    }
}
