using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>
/// Holds the lossless sessions, and decides on clients' requests to open or resume one. Any connection that still uses the session
/// must be stopped before the decision is applied. It is not thread-safe.
/// </summary>
/// <param name="capacity">
/// The maximum number of sessions. Beyond it, new incoming sessions are lossy, so their peers may lose the messages in flight when
/// a connection fails.
/// </param>
public sealed class SessionTable(LocalEntity self, SessionLimits limits, int capacity, FillRandom random)
{
    private readonly Dictionary<EntityAddressVector, Entry> _entries = [];

    public int Count => _entries.Count;

    /// <summary>
    /// Returns the session for an outgoing connection, creating it if necessary. Registering it allows a simultaneous attempt by
    /// the peer to be detected.
    /// </summary>
    public Session Connect(EntityAddressVector peer, EntityName? name)
    {
        if (!_entries.TryGetValue(peer, out var entry))
        {
            entry = new Entry(new Session(isLossy: false, limits) { ClientCookie = NewCookie() }, name, IsOurs: true);
            _entries.Add(peer, entry);
        }

        return entry.Session;
    }

    /// <summary>Null when there is no session with this peer.</summary>
    public Session? Find(EntityAddressVector peer) => _entries.GetValueOrDefault(peer)?.Session;

    public void Forget(EntityAddressVector peer) => _entries.Remove(peer);

    /// <param name="name">The client's authenticated name. A session that belongs to another name is never given to it.</param>
    public SessionDecision Decide(SessionRequest request, PeerPolicy policy, EntityName? name) => request switch
    {
        SessionRequest.Open open => Decide(open.Ident, policy, name),
        SessionRequest.Resume resume => Decide(resume.Reconnect, name),
    };

    private SessionDecision Decide(ClientIdent ident, PeerPolicy policy, EntityName? name)
    {
        var existing = _entries.GetValueOrDefault(ident.Addresses);
        if (existing is null)
        {
            return OpenNew(ident, policy, name, replaced: null);
        }

        if (existing.Name != name)
        {
            // The address belongs to another entity, whose session must stay untouched.
            return new SessionDecision.Open(new Session(isLossy: true, limits));
        }

        var session = existing.Session;
        if (session.PeerGlobalSequence > ident.GlobalSequence)
        {
            return new SessionDecision.Drop();
        }

        if (session.ServerCookie == 0 && existing.IsOurs)
        {
            // Both sides are opening the first connection at once. The lower address wins, which each side can determine alone.
            return IsBefore(ident.Addresses) ? TakeOver(existing, ident) : new SessionDecision.Wait();
        }

        // The same cookie before anything was received means that the first reply was lost. Otherwise the peer has restarted.
        return session.ClientCookie == ident.Cookie && session is { Received: 0, Acknowledged: 0 }
            ? Continue(session, ident)
            : OpenNew(ident, policy, name, session);
    }

    private SessionDecision Decide(SessionReconnect reconnect, EntityName? name)
    {
        if (!_entries.TryGetValue(reconnect.Addresses, out var existing)
            || existing.Name != name
            || existing.Session.ClientCookie != reconnect.ClientCookie)
        {
            return new SessionDecision.Reset(Full: true);
        }

        var session = existing.Session;
        if (session.ServerCookie == 0)
        {
            // The peer accepted the session, but its reply was lost. The session has carried no messages yet, so it is reopened.
            return new SessionDecision.Reset(Full: false);
        }

        if (session.ServerCookie != reconnect.ServerCookie)
        {
            return new SessionDecision.Reset(Full: true);
        }

        if (session.PeerGlobalSequence > reconnect.GlobalSequence)
        {
            return new SessionDecision.RetryGlobal(session.PeerGlobalSequence);
        }

        if (session.ConnectSequence > reconnect.ConnectSequence)
        {
            return new SessionDecision.Retry(session.ConnectSequence);
        }

        if (session.ConnectSequence == reconnect.ConnectSequence && !IsBefore(reconnect.Addresses))
        {
            return new SessionDecision.Wait();
        }

        session.PeerGlobalSequence = reconnect.GlobalSequence;
        session.ConnectSequence = reconnect.ConnectSequence;
        return new SessionDecision.Resume(session);
    }

    private SessionDecision.Open OpenNew(ClientIdent ident, PeerPolicy policy, EntityName? name, Session? replaced)
    {
        _entries.Remove(ident.Addresses);
        if (policy.IsLossy || ident.Flags.HasFlag(IdentFlags.Lossy) || _entries.Count >= capacity)
        {
            return new SessionDecision.Open(new Session(isLossy: true, limits), replaced);
        }

        var session = new Session(isLossy: false, limits);
        _entries.Add(ident.Addresses, new Entry(session, name, IsOurs: false));
        return Continue(session, ident) with { Replaced = replaced };
    }

    /// <summary>Lets the peer's connection win a race. The queued messages are sent over it instead of the locally opened one.</summary>
    private SessionDecision.Open TakeOver(Entry existing, ClientIdent ident)
    {
        _entries[ident.Addresses] = existing with { IsOurs = false };
        return Continue(existing.Session, ident);
    }

    private SessionDecision.Open Continue(Session session, ClientIdent ident)
    {
        session.ServerCookie = session.ServerCookie != 0 ? session.ServerCookie : NewCookie();
        session.ClientCookie = ident.Cookie;
        session.PeerGlobalSequence = ident.GlobalSequence;
        return new SessionDecision.Open(session);
    }

    private bool IsBefore(EntityAddressVector peer)
    {
        // Ceph compares the in-memory bytes of the addresses. Their encodings sort in the same order.
        var theirs = WireWriter.Encode(peer.Msgr2 ?? peer.Legacy);
        var ours = WireWriter.Encode(self.Addresses.Msgr2 ?? self.Addresses.Legacy);
        return theirs.AsSpan().SequenceCompareTo(ours) < 0;
    }

    private ulong NewCookie()
    {
        ulong cookie;
        do
        {
            cookie = Challenge.Create(random).Value;
        }
        while (cookie == 0);
        return cookie;
    }

    private sealed record Entry(Session Session, EntityName? Name, bool IsOurs);
}
