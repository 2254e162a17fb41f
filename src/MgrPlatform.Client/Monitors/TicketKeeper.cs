using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Auth;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// Keeps the client's tickets and, for a daemon, its service's rotating keys up to date. Tickets are renewed after three quarters
/// of their lifetime. The AUTH ticket is renewed by authenticating again, which keeps the global ID.
/// </summary>
/// <param name="key">The entity's secret key, or null without cephx, in which case there is nothing to renew.</param>
/// <param name="wanted">The services to request tickets for.</param>
/// <param name="service">A daemon's own service, whose rotating keys it needs. <c>None</c> for a client.</param>
public sealed class TicketKeeper(CephxKey? key, EntityType wanted, EntityType service, FillRandom random)
{
    private const double RenewAfter = 0.75;
    private const int KeysExpected = 3;

    private static readonly TimeSpan Never = TimeSpan.MaxValue;

    // A request without a reply after this time is resent, because an election may have dropped it.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    // The monitors rotate keys on their tick, which runs every five seconds.
    private static readonly TimeSpan RotationDelay = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan MinLifetime = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan MaxLoginDelay = TimeSpan.FromMinutes(10);

    private TimeSpan _loginDelay;
    private TimeSpan _renewAt = Never;
    private TimeSpan _loginAt = Never;
    private TimeSpan _rotateAt = Never;
    private TimeSpan _lastRotationAsked = TimeSpan.MinValue;

    /// <summary>The entity's secret key. It changes when the operator rotates the key.</summary>
    public CephxKey? Key { get; set; } = key;

    public ClientTickets? Tickets { get; private set; }

    public RotatingKeys? RotatingKeys { get; private set; }

    /// <summary>While true, a planned reauthentication is delayed by at most half of the AUTH ticket's remaining lifetime.</summary>
    public bool HasPendingCommands { get; set; }

    /// <summary>Whether the daemon is still waiting for its rotating keys, without which it cannot verify clients.</summary>
    public bool LacksRotatingKeys => NeedsRotatingKeys && (RotatingKeys is null || RotatingKeys.Keys.Count < KeysExpected);

    /// <summary>When <see cref="TakeDue"/> will next return a request, or <see cref="MustLogIn"/> will become true.</summary>
    public TimeSpan NextWake => new[] { _renewAt, LoginDue, _rotateAt }.Min();

    private TimeSpan LoginDue => HasPendingCommands && _loginAt != Never ? _loginAt + _loginDelay : _loginAt;

    private bool NeedsRotatingKeys => Key is not null && Tickets is not null && service != EntityType.None;

    /// <summary>Stores the tickets of a successful authentication and schedules their renewal.</summary>
    public void TakeLogin(ClientTickets? tickets, Moment now)
    {
        Tickets = tickets;
        if (tickets is not null)
        {
            _loginAt = now.Uptime + Renewal(tickets.Auth);
            var halfOfTheRest = Renewal(tickets.Auth) / RenewAfter * (1 - RenewAfter) / 2;
            _loginDelay = halfOfTheRest < MaxLoginDelay ? halfOfTheRest : MaxLoginDelay;
            ScheduleRenewal(now);
        }

        if (NeedsRotatingKeys)
        {
            _rotateAt = now.Uptime;
            _lastRotationAsked = TimeSpan.MinValue;
        }
    }

    /// <summary>Discards the tickets, so that the next authentication gets a new global ID.</summary>
    public void Forget() => Tickets = null;

    /// <summary>Whether the client must authenticate again, because its AUTH ticket is old or was rejected.</summary>
    public bool MustLogIn(Moment now) => LoginDue <= now.Uptime;

    /// <summary>The session is lost. The next authentication fetches all tickets again.</summary>
    public void LoseSession()
    {
        _renewAt = Never;
        _loginAt = Never;
        _rotateAt = Never;
    }

    /// <summary>Returns the renewal requests that are due.</summary>
    public IReadOnlyList<MAuth> TakeDue(Moment now)
    {
        List<MAuth> due = [];
        if (_renewAt <= now.Uptime && Tickets is { } tickets)
        {
            _renewAt = now.Uptime + ReplyTimeout;
            var proof = new AuthorizerProof(Challenge.Create(random).Value, null);
            var authorizer = Authorizer.Create(tickets.GlobalId, tickets.Auth, proof, random);
            due.Add(Ask(WireWriter.Encode(new ServiceTicketsRequest(authorizer, wanted))));
        }

        if (_rotateAt <= now.Uptime && NeedsRotatingKeys)
        {
            _rotateAt = now.Uptime + ReplyTimeout;
            _lastRotationAsked = now.Uptime;
            var writer = new WireWriter();
            writer.WriteUInt16((ushort)RequestType.RotatingKeys);
            due.Add(Ask(writer.ToArray()));
        }

        return due;
    }

    /// <summary>Renews the tickets now, because a service rejected one. Does nothing if a renewal is in progress or nearly due.</summary>
    public void RefreshTickets(Moment now)
    {
        if (Tickets is not null && _renewAt > now.Uptime + ReplyTimeout)
        {
            _renewAt = now.Uptime;
        }
    }

    /// <summary>
    /// Fetches the rotating keys again, because a client's ticket could not be decrypted. Unauthenticated peers can trigger this,
    /// so it is limited to one request every five seconds.
    /// </summary>
    public void RefreshRotatingKeys(Moment now)
    {
        if (NeedsRotatingKeys)
        {
            var soonest = _lastRotationAsked == TimeSpan.MinValue ? now.Uptime : _lastRotationAsked + Pause;
            var due = soonest > now.Uptime ? soonest : now.Uptime;
            _rotateAt = due < _rotateAt ? due : _rotateAt;
        }
    }

    /// <summary>Fetches everything again, because the service keys were replaced by new ones with the same IDs.</summary>
    public void RenewAll(Moment now)
    {
        _renewAt = Tickets is null ? _renewAt : now.Uptime;
        _rotateAt = NeedsRotatingKeys ? now.Uptime : _rotateAt;
    }

    /// <summary>Applies an auth reply and returns what it renewed.</summary>
    /// <exception cref="WireFormatException">The reply is malformed.</exception>
    public TicketChange Take(MAuthReply reply, Moment now)
    {
        if (reply.Result < 0 || reply.Payload.Length == 0)
        {
            // An error reply does not identify its request. The request is simply retried after its timeout.
            return TicketChange.None;
        }

        var reader = new WireReader(reply.Payload);
        return (RequestType)reader.ReadUInt16() switch
        {
            RequestType.ServiceTickets => TakeTickets(reply.Payload, now),
            RequestType.RotatingKeys => TakeRotatingKeys(reply.Payload, now),
            _ => TicketChange.None,
        };
    }

    private static MAuth Ask(byte[] payload) => new(0, (uint)AuthMethod.Cephx, payload, 0);

    private static TimeSpan Renewal(ServiceTicket ticket)
    {
        var life = ticket.Grant.Validity.ToTimeSpan();
        return (life > MinLifetime ? life : MinLifetime) * RenewAfter;
    }

    private void LogInAtOnce(Moment now) => (_loginAt, _loginDelay, _renewAt) = (now.Uptime, TimeSpan.Zero, Never);

    private void ScheduleRenewal(Moment now) =>
        _renewAt = Tickets is { Services.Count: > 0 } tickets ? now.Uptime + tickets.Services.Values.Min(Renewal) : Never;

    private TicketChange TakeTickets(byte[] payload, Moment now)
    {
        var reader = new WireReader(payload);
        var reply = reader.Read<ServiceTicketsReply>();
        if (Tickets is not { } tickets)
        {
            return TicketChange.None;
        }

        if (reply.Status < 0 || reply.Tickets is null)
        {
            LogInAtOnce(now); // The monitors no longer accept the AUTH ticket.
            return TicketChange.None;
        }

        var services = new Dictionary<EntityType, ServiceTicket>(tickets.Services);
        foreach (var sealedTicket in reply.Tickets.Tickets)
        {
            var old = services.GetValueOrDefault(sealedTicket.Service)?.Grant.SessionKey;
            if (!sealedTicket.TryOpen(tickets.Auth.Grant.SessionKey, old, out var ticket))
            {
                LogInAtOnce(now);
                return TicketChange.None;
            }

            services[ticket.Service] = ticket;
        }

        Tickets = tickets with { Services = services };
        ScheduleRenewal(now);
        return TicketChange.Tickets;
    }

    private TicketChange TakeRotatingKeys(byte[] payload, Moment now)
    {
        var reader = new WireReader(payload);
        var reply = reader.Read<RotatingKeysReply>();
        if (Key is null
            || reply.Status < 0
            || !Envelope.TryOpen<RotatingKeys>(Key, KeyUsage.RotatingKeys, reply.SealedKeys, out var keys)
            || keys.Keys.Count == 0)
        {
            return TicketChange.None;
        }

        RotatingKeys = keys;
        _rotateAt = now.Uptime + UntilRotation([.. keys.Keys.Values], now.Wall);
        return TicketChange.RotatingKeys;
    }

    private static TimeSpan UntilRotation(RotatingKey[] keys, UTime now)
    {
        if (keys.Length < KeysExpected)
        {
            return Pause;
        }

        var left = keys[^2].Expires.ToTimeSpan() - now.ToTimeSpan();
        var life = keys[^1].Expires.ToTimeSpan() - keys[^2].Expires.ToTimeSpan();
        var again = life / 8;

        // Outside this range, the local clock may be wrong, so the keys are polled.
        if (left > TimeSpan.Zero && left <= life)
        {
            return left + RotationDelay;
        }

        return again > Pause ? again : Pause;
    }
}
