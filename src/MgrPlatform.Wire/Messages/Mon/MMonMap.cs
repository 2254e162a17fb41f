using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Wire.Messages.Mon;

/// <summary>Sends the monmap, in reply to <see cref="MMonGetMap"/> or to a <c>monmap</c> subscriber.</summary>
public sealed record MMonMap(MonMap Map) : Message, IMessage<MMonMap>
{
    public static MessageKind KindOf => new(MessageType.MonMap, 1);

    public override MessageKind Kind => KindOf;

    public static MMonMap Decode(ref WireReader front, ushort version) => new(front.ReadBlob(static (ref r) => r.Read<MonMap>()));

    public override void EncodeFront(WireWriter writer) => writer.WriteBlob(Map, static (w, map) => map.Encode(w));
}
