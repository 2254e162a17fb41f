using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Handshake;

/// <summary>The header of a message frame (Ceph's <c>ceph_msg_header2</c>).</summary>
/// <param name="Sequence">The message's sequence number in its session, starting at 1.</param>
/// <param name="TransactionId">Matches a reply to its request; both have the same ID.</param>
/// <param name="Version">The encoding version of the message's fields.</param>
/// <param name="OldestReader">Ceph's <c>compat_version</c>. A receiver that supports only older versions must reject the message.</param>
/// <param name="Acknowledged">The sequence number of the last message that the sender has received.</param>
public sealed record MessageHeader(
    ulong Sequence,
    ulong TransactionId,
    ushort Type,
    ushort Priority,
    ushort Version,
    ushort OldestReader,
    ulong Acknowledged,
    byte Flags = MessageHeader.DefaultFlags) : IWireType<MessageHeader>
{
    public const ushort DefaultPriority = 127;
    public const ushort HighPriority = 196;

    /// <summary>The flags that Ceph's daemons always send.</summary>
    public const byte DefaultFlags = 3;

    public static int MinimumSize => 41;

    public static MessageHeader Decode(ref WireReader reader)
    {
        var sequence = reader.ReadUInt64();
        var transactionId = reader.ReadUInt64();
        var type = reader.ReadUInt16();
        var priority = reader.ReadUInt16();
        var version = reader.ReadUInt16();
        reader.ReadUInt32(); // data_pre_padding_len, unused.
        reader.ReadUInt16(); // data_off, unused.
        var acknowledged = reader.ReadUInt64();
        var flags = reader.ReadByte();
        var oldestReader = reader.ReadUInt16();
        reader.ReadUInt16();
        return new MessageHeader(sequence, transactionId, type, priority, version, oldestReader, acknowledged, flags);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt64(Sequence);
        writer.WriteUInt64(TransactionId);
        writer.WriteUInt16(Type);
        writer.WriteUInt16(Priority);
        writer.WriteUInt16(Version);
        writer.WriteUInt32(0);
        writer.WriteUInt16(0);
        writer.WriteUInt64(Acknowledged);
        writer.WriteByte(Flags);
        writer.WriteUInt16(OldestReader);
        writer.WriteUInt16(0);
    }
}
