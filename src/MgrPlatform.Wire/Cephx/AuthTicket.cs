using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Cephx;

/// <summary>A ticket holder's identity and caps.</summary>
/// <param name="AllowAll">Whether the holder has full access regardless of its caps.</param>
/// <param name="Caps">The encoded caps, normally a string such as <c>allow profile osd</c>; see <see cref="CapsText"/>.</param>
public sealed record AuthTicket(
    EntityName Name, ulong GlobalId, UTime Created, UTime Expires, bool AllowAll, byte[] Caps, uint Flags = 0) : IWireType<AuthTicket>
{
    private const byte Version = 2;
    private const byte CapsVersion = 1;
    private const ulong NoUserId = ulong.MaxValue; // An obsolete field.

    /// <summary>The caps as text; empty when there are none.</summary>
    public string CapsText
    {
        get
        {
            if (Caps.Length == 0)
            {
                return "";
            }

            var reader = new WireReader(Caps);
            return reader.ReadString();
        }
    }

    public static AuthTicket Decode(ref WireReader reader)
    {
        var version = reader.ReadByte();
        var name = reader.Read<EntityName>();
        var globalId = reader.ReadUInt64();
        reader.ReadUInt64();
        var created = reader.Read<UTime>();
        var expires = reader.Read<UTime>();
        reader.ReadByte();
        var allowAll = reader.ReadBool();
        var caps = reader.ReadBlob();
        var flags = version >= 2 ? reader.ReadUInt32() : 0;
        return new AuthTicket(name, globalId, created, expires, allowAll, caps, flags);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteByte(Version);
        writer.Write(Name);
        writer.WriteUInt64(GlobalId);
        writer.WriteUInt64(NoUserId);
        writer.Write(Created);
        writer.Write(Expires);
        writer.WriteByte(CapsVersion);
        writer.WriteBool(AllowAll);
        writer.WriteBlob(Caps);
        writer.WriteUInt32(Flags);
    }

    /// <summary>Encodes a caps string in the form of <see cref="Caps"/>.</summary>
    public static byte[] EncodeCaps(string text)
    {
        var writer = new WireWriter();
        writer.WriteString(text);
        return writer.ToArray();
    }
}
