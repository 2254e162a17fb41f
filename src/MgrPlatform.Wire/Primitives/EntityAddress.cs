using System.Buffers.Text;
using System.Globalization;
using System.Net;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Primitives;

/// <summary>The address of a daemon or client: protocol, IP address, port, and a nonce that distinguishes its restarts.</summary>
/// <param name="EndPoint">The IP address and port, or null for a blank address.</param>
/// <param name="Blank">
/// The number of zero bytes in a blank address's encoded socket address. It is kept so that the address re-encodes identically.
/// </param>
/// <param name="FlowInfo">IPv6 only.</param>
public sealed record EntityAddress(
    EntityAddressType Type, uint Nonce, IPEndPoint? EndPoint, int Blank = 0, uint FlowInfo = 0) : IWireType<EntityAddress>
{
    private const byte Version = 1;
    private const byte OldestReader = 1;
    private const byte LegacyMarker = 0;
    private const byte Marker = 1;
    private const int LegacyStorage = 128;
    private const int SockaddrIn = 16;
    private const int SockaddrIn6 = 28;
    private const ushort Inet = 2;
    private const ushort Inet6 = 10;

    /// <summary>The blank address, as Ceph's daemons encode it.</summary>
    public static readonly EntityAddress None = new(EntityAddressType.None, 0, null, SockaddrIn6);

    /// <summary>The size of the current encoding without a socket address. The legacy encoding is always longer.</summary>
    public static int MinimumSize => 19;

    public bool IsBlank => EndPoint is null;

    public static EntityAddress Decode(ref WireReader reader)
    {
        var marker = reader.ReadByte();
        return marker switch
        {
            LegacyMarker => DecodeLegacy(ref reader),
            Marker => DecodeBody(ref reader),
            _ => throw new WireFormatException($"unknown address marker {marker}; expected 0 or 1", reader.Position),
        };
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteByte(Marker);
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.WriteUInt32((uint)Type);
        writer.WriteUInt32(Nonce);
        EncodeSockaddr(writer);
        writer.EndStruct(scope);
    }

    /// <summary>Decodes the rest of an address whose marker byte, 1, has already been read.</summary>
    internal static EntityAddress DecodeBody(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version);
        var type = (EntityAddressType)reader.ReadUInt32();
        var nonce = reader.ReadUInt32();
        var length = reader.ReadLength();
        var endPoint = DecodeSockaddr(ref reader, length, littleEndianFamily: true, out var flowInfo);
        reader.EndStruct(scope);
        return new EntityAddress(type, nonce, endPoint, endPoint is null ? Math.Min(length, SockaddrIn6) : 0, flowInfo);
    }

    /// <summary>Decodes the rest of a pre-Kraken address whose marker byte, 0, has already been read.</summary>
    internal static EntityAddress DecodeLegacy(ref WireReader reader)
    {
        reader.Skip(3);
        var nonce = reader.ReadUInt32();
        var endPoint = DecodeSockaddr(ref reader, LegacyStorage, littleEndianFamily: false, out var flowInfo);
        return endPoint is null
            ? new EntityAddress(EntityAddressType.None, nonce, null, SockaddrIn6)
            : new EntityAddress(EntityAddressType.Legacy, nonce, endPoint, 0, flowInfo);
    }

    /// <summary>Writes the legacy encoding of msgr v1, which every kernel client can read.</summary>
    internal void EncodeLegacy(WireWriter writer)
    {
        writer.WriteZeros(sizeof(uint));
        writer.WriteUInt32(Nonce);
        var end = writer.Length + LegacyStorage;
        if (EndPoint?.Address.GetAddressBytes() is { } ip)
        {
            writer.WritePort(ip.Length == 4 ? Inet : Inet6); // The family is big-endian here.
            writer.WritePort((ushort)EndPoint.Port);
            writer.WriteZeros(ip.Length == 4 ? 0 : sizeof(uint));
            writer.WriteBytes(ip);
        }

        writer.WriteZeros(end - writer.Length);
    }

    /// <summary>As Ceph prints it: <c>v2:127.0.0.1:6800/123</c>, <c>v2:[::1]:6800/123</c>, <c>-</c> for none.</summary>
    public override string ToString()
    {
        Span<byte> text = stackalloc byte[MaxTextLength];
        return System.Text.Encoding.UTF8.GetString(text[..Format(text)]);
    }

    /// <summary>Returns the form <c>127.0.0.1:6800</c>, which Ceph's JSON uses for the key <c>addr</c>.</summary>
    public string ToAddress() => EndPoint is null ? "(unrecognized address family 0)" : EndPoint.ToString();

    /// <summary>Returns the form <c>127.0.0.1:6800/123</c>. It predates the protocol prefix and is still common in Ceph's JSON.</summary>
    public string ToAddressAndNonce() => string.Create(CultureInfo.InvariantCulture, $"{ToAddress()}/{Nonce}");

    /// <summary>The most bytes that <see cref="Format"/> writes.</summary>
    internal const int MaxTextLength = 96;

    /// <summary>Writes the text of <see cref="ToString"/> as UTF-8, and returns its length.</summary>
    internal int Format(Span<byte> text)
    {
        if (Type == EntityAddressType.None)
        {
            text[0] = (byte)'-';
            return 1;
        }

        var length = 0;
        if (Type != EntityAddressType.Any)
        {
            length = System.Text.Encoding.UTF8.GetBytes(ToTypeName(Type), text);
            text[length++] = (byte)':';
        }

        length += FormatAddress(text[length..]);
        text[length++] = (byte)'/';
        Utf8Formatter.TryFormat(Nonce, text[length..], out var digits);
        return length + digits;
    }

    /// <summary>Writes the text of <see cref="ToAddress"/> as UTF-8, without allocating for an IPv4 address.</summary>
    /// <returns>How many bytes were written.</returns>
    internal int FormatAddress(Span<byte> text)
    {
        if (EndPoint is not { } endPoint || (int)endPoint.AddressFamily != Inet)
        {
            return System.Text.Encoding.UTF8.GetBytes(ToAddress(), text);
        }

        endPoint.Address.TryFormat(text, out var length);
        text[length++] = (byte)':';
        Utf8Formatter.TryFormat(endPoint.Port, text[length..], out var digits);
        return length + digits;
    }

    public static string ToTypeName(EntityAddressType type) => type switch
    {
        EntityAddressType.None => "none",
        EntityAddressType.Legacy => "v1",
        EntityAddressType.Msgr2 => "v2",
        EntityAddressType.Any => "any",
        EntityAddressType.Cidr => "cidr",
        _ => "???",
    };

    private static IPEndPoint? DecodeSockaddr(ref WireReader reader, int length, bool littleEndianFamily, out uint flowInfo)
    {
        var end = reader.Position + length;
        ushort family = 0;
        if (length != 0)
        {
            family = littleEndianFamily ? reader.ReadUInt16() : reader.ReadPort();
        }

        IPEndPoint? endPoint = null;
        flowInfo = 0;
        if (family == Inet && length >= 8)
        {
            var port = reader.ReadPort();
            endPoint = new IPEndPoint(new IPAddress(reader.ReadBytes(4)), port);
        }
        else if (family == Inet6 && length >= SockaddrIn6)
        {
            var port = reader.ReadPort();
            flowInfo = reader.ReadUInt32();
            var ip = reader.ReadBytes(16);
            endPoint = new IPEndPoint(new IPAddress(ip, reader.ReadUInt32()), port);
        }
        else if (family != 0)
        {
            throw new WireFormatException(
                $"unsupported address family {family} of {length} bytes; expected 2 (IPv4) or 10 (IPv6)", reader.Position);
        }

        reader.Skip(end - reader.Position);
        return endPoint;
    }

    private void EncodeSockaddr(WireWriter writer)
    {
        if (EndPoint is null)
        {
            writer.WriteUInt32((uint)Blank);
            writer.WriteZeros(Blank);
            return;
        }

        Span<byte> ip = stackalloc byte[16];
        EndPoint.Address.TryWriteBytes(ip, out var length);
        ip = ip[..length];
        var isIPv4 = ip.Length == 4;
        writer.WriteUInt32(isIPv4 ? (uint)SockaddrIn : SockaddrIn6);
        writer.WriteUInt16(isIPv4 ? Inet : Inet6);
        writer.WritePort((ushort)EndPoint.Port);
        if (isIPv4)
        {
            writer.WriteBytes(ip);
            writer.WriteZeros(8);
        }
        else
        {
            writer.WriteUInt32(FlowInfo);
            writer.WriteBytes(ip);
            writer.WriteUInt32((uint)EndPoint.Address.ScopeId);
        }
    }
}
