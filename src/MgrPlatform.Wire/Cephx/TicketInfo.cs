using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Cephx;

/// <summary>
/// The decrypted content of a <see cref="TicketBlob"/>. The session key's type may differ from that of the key that encrypts it.
/// </summary>
public sealed record TicketInfo(AuthTicket Ticket, CephxKey SessionKey) : IWireType<TicketInfo>
{
    private const byte Version = 1;

    public static TicketInfo Decode(ref WireReader reader)
    {
        reader.ReadByte();
        var ticket = reader.Read<AuthTicket>();
        var sessionKey = reader.Read<CephxKey>();
        return new TicketInfo(ticket, sessionKey);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteByte(Version);
        writer.Write(Ticket);
        writer.Write(SessionKey);
    }

    public TicketBlob Seal(ulong keyId, CephxKey rotatingKey, FillRandom random) =>
        new(keyId, Envelope.Seal(rotatingKey, KeyUsage.TicketInfo, this, random));
}
