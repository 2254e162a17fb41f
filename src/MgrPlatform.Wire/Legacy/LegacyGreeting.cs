using System.Buffers;
using System.Net;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Legacy;

/// <summary>A client's first bytes in msgr v1: the banner, its address and its connect request.</summary>
public sealed record LegacyGreeting(uint Nonce, Features Features, EntityType Type, uint ConnectSequence, uint ProtocolVersion)
{
    public const int Size = 9 + AddressSize + 33;

    /// <summary>The protocol version between a monitor and its clients (<c>CEPH_MONC_PROTOCOL</c>).</summary>
    public const uint MonitorProtocol = 15;

    private const int AddressSize = 136;
    private const byte Lossy = 1;

    private static ReadOnlySpan<byte> Banner => "ceph v027"u8;

    /// <returns>The greeting, or null if more bytes are needed.</returns>
    public static LegacyGreeting? Read(ReadOnlySpan<byte> bytes)
    {
        if (!Banner.StartsWith(bytes[..Math.Min(bytes.Length, Banner.Length)]))
        {
            throw new WireFormatException("the peer does not speak msgr v1; is it using msgr v2 on the v1 port?", 0);
        }

        if (bytes.Length < Size)
        {
            return null;
        }

        var reader = new WireReader(bytes[(Banner.Length + 4)..]);
        var nonce = reader.ReadUInt32();
        reader.Skip(AddressSize - 8); // The rest of the address. Most clients leave it blank and learn it from the server.
        var features = (Features)reader.ReadUInt64();
        var type = (EntityType)reader.ReadUInt32();
        reader.ReadUInt32(); // The global sequence.
        var sequence = reader.ReadUInt32();
        var version = reader.ReadUInt32();
        reader.ReadUInt32(); // The authorizer's protocol.
        var authorizerLength = reader.ReadUInt32();
        return authorizerLength == 0
            ? new LegacyGreeting(nonce, features, type, sequence, version)
            : throw new WireFormatException("unexpected authorizer over msgr v1; monitors must connect over v2", reader.Position);
    }

    /// <summary>Writes the server's banner and both addresses, which it sends without waiting for the client.</summary>
    public static void WriteServerGreeting(IBufferWriter<byte> output, IPEndPoint server, IPEndPoint client)
    {
        var writer = new WireWriter();
        writer.WriteBytes(Banner);
        new EntityAddress(EntityAddressType.Legacy, 0, server).EncodeLegacy(writer);
        new EntityAddress(EntityAddressType.Legacy, 0, client).EncodeLegacy(writer);
        output.Write(writer.Written);
    }

    public void WriteReply(IBufferWriter<byte> output, LegacyTag verdict, Features ours)
    {
        var writer = new WireWriter();
        writer.WriteByte((byte)verdict);
        writer.WriteUInt64((ulong)ours);
        writer.WriteUInt32(1); // The global sequence, which only lossless peers use.
        writer.WriteUInt32(unchecked(ConnectSequence + 1));
        writer.WriteUInt32(MonitorProtocol);
        writer.WriteUInt32(0);
        writer.WriteByte(Lossy);
        output.Write(writer.Written);
    }
}
