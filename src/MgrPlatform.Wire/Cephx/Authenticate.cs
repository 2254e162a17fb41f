using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Cephx;

/// <summary>A client's response to a monitor's challenge.</summary>
/// <param name="ClientChallenge">A random number chosen by the client.</param>
/// <param name="ChallengeResponse">The proof of the key; see <see cref="Challenge.ComputeResponse"/>.</param>
/// <param name="OldTicket">The previous AUTH ticket of a reconnecting client that wants to keep its global ID.</param>
/// <param name="Services">The services for which the reply should include tickets.</param>
public sealed record Authenticate(ulong ClientChallenge, ulong ChallengeResponse, TicketBlob OldTicket, EntityType Services)
    : IWireType<Authenticate>
{
    private const byte Version = 3;

    public static int MinimumSize => 32;

    public static Authenticate Decode(ref WireReader reader)
    {
        var type = (RequestType)reader.ReadUInt16();
        if (type != RequestType.Authenticate)
        {
            throw new WireFormatException($"unexpected cephx request type {(ushort)type:x}; expected authentication", reader.Position);
        }

        var version = reader.ReadByte();
        var clientChallenge = reader.ReadUInt64();
        var response = reader.ReadUInt64();
        var oldTicket = reader.Read<TicketBlob>();
        var services = version >= 2 ? (EntityType)reader.ReadUInt32() : EntityType.None;
        return new Authenticate(clientChallenge, response, oldTicket, services);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt16((ushort)RequestType.Authenticate);
        writer.WriteByte(Version);
        writer.WriteUInt64(ClientChallenge);
        writer.WriteUInt64(ChallengeResponse);
        writer.Write(OldTicket);
        writer.WriteUInt32((uint)Services);
    }
}
