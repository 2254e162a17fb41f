using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>Authenticates to a monitor with the entity's secret key, and obtains tickets.</summary>
/// <param name="services">The services to request tickets for. Must not be empty, or secure mode is unavailable.</param>
/// <param name="earlier">The tickets from the previous authentication, which let the client keep its global ID.</param>
public sealed class CephxMonitorAuthenticator(
    EntityName name, CephxKey key, EntityType services, ClientTickets? earlier, FillRandom random) : IClientAuthenticator
{
    public AuthMethod Method => AuthMethod.Cephx;

    /// <summary>The tickets obtained, or null until authentication has succeeded.</summary>
    public ClientTickets? Tickets { get; private set; }

    public byte[] Begin() => WireWriter.Encode(new MonitorLogin(name, earlier?.GlobalId ?? 0));

    public ClientAuthStep Continue(byte[] payload)
    {
        var reader = new WireReader(payload);
        var server = reader.Read<Challenge>();
        var client = Challenge.Create(random);
        var response = Challenge.ComputeResponse(key, server.Value, client.Value);
        return new ClientAuthStep.Send(
            WireWriter.Encode(new Authenticate(client.Value, response, earlier?.Auth.Blob ?? TicketBlob.None, services)));
    }

    public ClientAuthStep Finish(AuthDone done)
    {
        var reader = new WireReader(done.Payload);
        var reply = reader.Read<AuthenticateReply>();
        if (reply.Status != 0)
        {
            return new ClientAuthStep.Failed($"the monitor rejected {name} with error {reply.Status}");
        }

        if (reply.AuthTicket.Tickets is not [var sealedAuth, ..]
            || !sealedAuth.TryOpen(key, earlier?.Auth.Grant.SessionKey, out var auth))
        {
            return new ClientAuthStep.Failed($"cannot decrypt the monitor's reply: the monitor has a different key for {name}");
        }

        var session = auth.Grant.SessionKey;
        ConnectionSecret? secret = null;
        if (reply.SealedConnectionSecret.Length > 0
            && !Envelope.TryOpen<ConnectionSecret>(session, KeyUsage.ConnectionSecret, reply.SealedConnectionSecret, out secret))
        {
            return new ClientAuthStep.Failed("cannot decrypt the monitor's connection secret with the session key");
        }

        var tickets = new Dictionary<EntityType, ServiceTicket>();
        foreach (var sealedTicket in reply.ServiceTickets?.Tickets ?? [])
        {
            if (!sealedTicket.TryOpen(session, earlier?.Services.GetValueOrDefault(sealedTicket.Service)?.Grant.SessionKey, out var ticket))
            {
                return new ClientAuthStep.Failed($"cannot decrypt the {sealedTicket.Service.ToName()} ticket with the session key");
            }

            tickets[ticket.Service] = ticket;
        }

        Tickets = new ClientTickets(done.GlobalId, auth, tickets);
        return new ClientAuthStep.Established(new AuthResult(done.GlobalId, done.Mode, session, secret ?? ConnectionSecret.None));
    }
}
