using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Connections;

/// <summary>
/// The connections of an endpoint, and the lossless sessions that they hold. Lock order: this lock first, then a connection's.
/// </summary>
internal sealed class SessionRegistry(LocalEntity us, MessengerOptions options, FillRandom random)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Session, PeerConnection> _holders = [];
    private readonly HashSet<PeerConnection> _all = [];
    private readonly Guests _guests = new(options.Accepted);
    private SessionTable _table = new(us, options.Outbox, options.Sessions, random);
    private IReadOnlyList<PeerConnection>? _snapshot;

    /// <summary>Sets the local addresses, which decide a connection race. Returns false when sessions already exist.</summary>
    public bool TryMove(LocalEntity to)
    {
        lock (_gate)
        {
            if (_table.Count > 0)
            {
                return false;
            }

            _table = new SessionTable(to, options.Outbox, options.Sessions, random);
            return true;
        }
    }

    /// <summary>Returns the connection that holds the lossless session with this peer, and creates it if necessary.</summary>
    public PeerConnection Connect(EntityAddressVector peer, EntityName? name, Func<Session, PeerConnection> create)
    {
        lock (_gate)
        {
            var session = _table.Connect(peer, name);
            if (!_holders.TryGetValue(session, out var connection))
            {
                connection = create(session);
                Add(connection);
                _holders.Add(session, connection);
            }

            return connection;
        }
    }

    public SessionResolution Decide(Link link, IServerMachine server, SessionRequest request)
    {
        lock (_gate)
        {
            var peer = request is SessionRequest.Resume resume
                ? resume.Reconnect.Addresses
                : ((SessionRequest.Open)request).Ident.Addresses;
            var existing = _table.Find(peer) is { } session ? _holders[session] : null;
            if (existing is null)
            {
                return Rule(link, server, _table.Decide(request, server.Policy, server.Client?.Name), peer, null);
            }

            lock (existing.Gate)
            {
                return Rule(link, server, _table.Decide(request, server.Policy, server.Client?.Name), peer, existing);
            }
        }
    }

    /// <summary>Adds a lossy connection. It stays registered until its handler is notified that it has closed.</summary>
    public void Register(PeerConnection connection)
    {
        lock (_gate)
        {
            Add(connection);
        }
    }

    public void Remove(PeerConnection connection)
    {
        lock (_gate)
        {
            _all.Remove(connection);
            _snapshot = null;
            _guests.Remove(connection);
        }
    }

    /// <summary>Every tick asks for this, so it is copied only after a change.</summary>
    public IReadOnlyList<PeerConnection> Snapshot()
    {
        lock (_gate)
        {
            return _snapshot ??= [.. _all];
        }
    }

    /// <summary>Removes a connection's lossless session, because the connection has closed or the peer has made it lossy.</summary>
    public void Forget(PeerConnection connection)
    {
        lock (_gate)
        {
            if (_holders.Remove(connection.Session) && _table.Find(connection.Target) == connection.Session)
            {
                _table.Forget(connection.Target);
            }
        }
    }

    private void Add(PeerConnection connection)
    {
        _all.Add(connection);
        _snapshot = null;
    }

    private SessionResolution Rule(
        Link link, IServerMachine server, SessionDecision decision, EntityAddressVector peer, PeerConnection? existing)
    {
        switch (decision)
        {
            case SessionDecision.Open { Session.IsLossy: true, Replaced: null } open
                when _guests.Refuse(server.Client?.Name, out var crowded):
                return new SessionResolution(new SessionDecision.Crowded(crowded));
            case SessionDecision.Resume:
                return new SessionResolution(decision, existing, existing!.Carry(link));
            case SessionDecision.Open open when existing?.Session == open.Session:
                return new SessionResolution(decision, existing, existing.Carry(link));
            case SessionDecision.Open { Replaced: not null } open:
                return Replace(link, server, open, peer, existing!);
            case SessionDecision.Open open:
                return new SessionResolution(decision, Accept(link, server, open.Session, peer));
            case SessionDecision.Reset { Full: false }:
                existing!.AbandonAttempt();
                return new SessionResolution(decision);
            case SessionDecision.Wait:
                existing?.Hurry();
                return new SessionResolution(decision);
            default:
                return new SessionResolution(decision);
        }
    }

    /// <summary>The peer has restarted. A locally requested connection is kept; one that the peer opened is closed.</summary>
    private SessionResolution Replace(
        Link link, IServerMachine server, SessionDecision.Open open, EntityAddressVector peer, PeerConnection existing)
    {
        _holders.Remove(existing.Session);
        if (existing.IsOurs && !open.Session.IsLossy)
        {
            _holders.Add(open.Session, existing);
            return new SessionResolution(open, existing, existing.Carry(link, open.Session), IsLost: true);
        }

        existing.EndReplaced();
        return new SessionResolution(open, Accept(link, server, open.Session, peer));
    }

    private PeerConnection Accept(Link link, IServerMachine server, Session session, EntityAddressVector peer)
    {
        var connection = link.NewConnection!(session, peer);
        Add(connection);
        if (session.IsLossy)
        {
            _guests.Add(connection, server.Client?.Name);
        }
        else
        {
            _holders.Add(session, connection);
        }

        connection.Carry(link);
        return connection;
    }
}
