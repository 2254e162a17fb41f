using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Fs;

/// <summary>
/// A metadata server reports the ranks to which it will export directories. It may export only once the MDS map lists them.
/// </summary>
public sealed record MMDSLoadTargets(ulong PaxosVersion, ulong GlobalId, int[] Targets) : Message, IMessage<MMDSLoadTargets>
{
    public static MessageKind KindOf => new(MessageType.MdsLoadTargets, 1);

    public override MessageKind Kind => KindOf;

    public static MMDSLoadTargets Decode(ref WireReader front, ushort version)
    {
        var paxosVersion = PaxosField.Read(ref front);
        var globalId = front.ReadUInt64();
        return new MMDSLoadTargets(paxosVersion, globalId, front.ReadList(Codecs.Int32));
    }

    public override void EncodeFront(WireWriter writer)
    {
        PaxosField.Write(writer, PaxosVersion);
        writer.WriteUInt64(GlobalId);
        writer.WriteList(Targets, Codecs.Int32);
    }
}
