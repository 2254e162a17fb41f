using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The monitor's side of cephx: verifies a client's key and issues tickets.</summary>
public sealed class CephxMonitorVerifier(
    IKeyServer keys, IReadOnlyList<ConnectionMode> modes, UTime now, FillRandom random) : IServerAuthenticator
{
    private readonly ModeChoice _choice = new(AuthMethod.Cephx, modes);
    private readonly TicketIssuer _issuer = new(keys, now, random);
    private ConnectionMode _mode;
    private MonitorLogin? _login;
    private Challenge? _challenge;
    private ulong? _newId;

    public ServerAuthStep Begin(AuthRequest request)
    {
        if (_choice.Refuse(request, out _mode) is { } refused)
        {
            return refused;
        }

        // An unknown entity also gets a challenge, so that clients cannot discover which names exist.
        var reader = new WireReader(request.Payload);
        _login = reader.Read<MonitorLogin>();
        _challenge = Challenge.Create(random);
        return new ServerAuthStep.Send(WireWriter.Encode(_challenge));
    }

    public ulong ReserveGlobalId()
    {
        if (_login is { GlobalId: not 0 })
        {
            return _login.GlobalId;
        }

        _newId ??= keys.NewGlobalId();
        return _newId.Value;
    }

    public ServerAuthStep Continue(byte[] payload)
    {
        if (_login is not { } login || _challenge is not { } challenge)
        {
            return _choice.Deny("unexpected challenge response");
        }

        _challenge = null;

        // Ceph's clients send only the request type when their keyring lacks the key. Without a refusal, they retry silently.
        if (payload.Length <= sizeof(ushort))
        {
            return _choice.Deny($"the client has no key for {login.Name}");
        }

        var reader = new WireReader(payload);
        var authenticate = reader.Read<Authenticate>();
        if (keys.Find(login.Name) is not { } credentials)
        {
            return _choice.Deny($"{login.Name} does not exist, or its key type is not allowed");
        }

        bool IsProved(CephxKey key) =>
            Challenge.ComputeResponse(key, challenge.Value, authenticate.ClientChallenge) == authenticate.ChallengeResponse;
        credentials = credentials.PendingKey is { } pending && IsProved(pending)
            ? credentials with { Key = pending }
            : credentials with { PendingKey = null };
        if (!IsProved(credentials.Key))
        {
            return _choice.Deny($"wrong key for {login.Name}");
        }

        if (login.GlobalId == 0)
        {
            var globalId = ReserveGlobalId();
            return globalId != 0
                ? Accept(login.Name, globalId, credentials, authenticate.Services, null)
                : new ServerAuthStep.NotNow("no global id is available for a new client yet");
        }

        if (OldSession(login, authenticate.OldTicket) is { } oldSession)
        {
            return Accept(login.Name, login.GlobalId, credentials, authenticate.Services, oldSession);
        }

        // A ticket with an unknown, newer key ID comes from a monitor that is ahead of this one. A rejection would be final, so let
        // the client retry instead.
        var keyId = authenticate.OldTicket.KeyId;
        var isNewerKey = keyId > keys.CurrentKey(EntityType.Auth).Id && keys.FindKey(EntityType.Auth, keyId) is null;
        return isNewerKey
            ? new ServerAuthStep.NotNow("the ticket is encrypted with a key that this monitor does not have yet")
            : _choice.Deny($"attempt to reclaim global id {login.GlobalId} without a valid ticket");
    }

    private CephxKey? OldSession(MonitorLogin login, TicketBlob ticket) =>
        keys.FindKey(EntityType.Auth, ticket.KeyId) is { } authKey
        && Envelope.TryOpen<TicketInfo>(authKey, KeyUsage.TicketInfo, ticket.Sealed, out var info)
        && info.Ticket.GlobalId == login.GlobalId
        && info.Ticket.Name == login.Name
            ? info.SessionKey
            : null;

    private ServerAuthStep.Established Accept(
        EntityName name, ulong globalId, EntityCredentials credentials, EntityType wanted, CephxKey? oldSession)
    {
        var auth = _issuer.Issue(EntityType.Auth, name, globalId, credentials);
        var session = auth.Grant.SessionKey;
        var secret = _mode == ConnectionMode.Secure ? ConnectionSecret.Create(random) : ConnectionSecret.None;
        var tickets = _issuer.IssueAll(wanted, name, globalId, credentials, session);
        var reply = new AuthenticateReply(
            0,
            new SealedTickets([SealedTicket.Seal(auth, credentials.Key, oldSession, random)]),
            Envelope.Seal(session, KeyUsage.ConnectionSecret, secret, random),
            tickets.Tickets.Count > 0 ? tickets : null);
        return new ServerAuthStep.Established(
            new AuthResult(globalId, _mode, session, secret),
            new AuthenticatedPeer(name, globalId, AllowAll: false, credentials.Caps.GetValueOrDefault(EntityType.Monitor, ""))
            {
                PendingKeyStamp = credentials.PendingKey?.Created,
            },
            WireWriter.Encode(reply));
    }
}
