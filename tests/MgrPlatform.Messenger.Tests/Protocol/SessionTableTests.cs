using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Tests.Protocol;

public sealed class SessionTableTests
{
    private static readonly LocalEntity Us = new(EntityType.Monitor, MemoryPeers.Address(3301, nonce: 0), 0, Number: 1);
    private static readonly EntityAddressVector Lower = MemoryPeers.Address(3300, nonce: 0);
    private static readonly EntityAddressVector Higher = MemoryPeers.Address(3302, nonce: 0);
    private static readonly EntityName Name = new(EntityType.Monitor, "");

    private readonly SessionTable _table = new(Us, SessionLimits.Default, capacity: 3, new Random(1).NextBytes);

    [Fact]
    public void A_client_that_wants_a_lossy_session_gets_one_and_is_not_remembered()
    {
        var open = Open(Lower, cookie: 0, global: 1, flags: IdentFlags.Lossy);

        Assert.True(open.Session.IsLossy);
        Assert.Equal(0, _table.Count);
    }

    [Fact]
    public void A_session_is_resumed_by_its_owner()
    {
        var session = Open(Lower, cookie: 5, global: 1).Session;

        var decision = Resume(session, Lower, global: 2, connect: 1);

        Assert.Same(session, Assert.IsType<SessionDecision.Resume>(decision).Session);
        Assert.Equal(1ul, session.ConnectSequence);
    }

    [Fact]
    public void Another_entity_at_the_same_address_can_neither_resume_nor_replace_the_session()
    {
        var session = Open(Lower, cookie: 5, global: 1).Session;
        var stranger = new EntityName(EntityType.Client, "stranger");

        Assert.Equal(new SessionDecision.Reset(Full: true), Resume(session, Lower, global: 2, connect: 1, stranger));
        Assert.True(Assert.IsType<SessionDecision.Open>(_table.Decide(
            new SessionRequest.Open(Ident(Lower, cookie: 5, global: 3, IdentFlags.None)), PeerPolicy.Lossless, stranger)).Session.IsLossy);
        Assert.IsType<SessionDecision.Resume>(Resume(session, Lower, global: 4, connect: 2));
    }

    [Fact]
    public void An_unknown_session_is_reset()
    {
        var session = new Session(isLossy: false, SessionLimits.Default);

        Assert.Equal(new SessionDecision.Reset(Full: true), Resume(session, Lower, global: 1, connect: 1));
    }

    [Fact]
    public void A_connection_with_an_outdated_sequence_must_retry_or_is_dropped()
    {
        var session = Open(Lower, cookie: 5, global: 10).Session;
        Assert.IsType<SessionDecision.Resume>(Resume(session, Lower, global: 11, connect: 4));

        Assert.Equal(new SessionDecision.RetryGlobal(11), Resume(session, Lower, global: 10, connect: 5));
        Assert.Equal(new SessionDecision.Retry(4), Resume(session, Lower, global: 12, connect: 3));
        Assert.IsType<SessionDecision.Drop>(_table.Decide(
            new SessionRequest.Open(Ident(Lower, cookie: 5, global: 9, IdentFlags.None)), PeerPolicy.Lossless, Name));
    }

    [Fact]
    public void A_repeated_open_with_the_same_cookie_gets_the_same_session()
    {
        var session = Open(Lower, cookie: 5, global: 1).Session;

        Assert.Same(session, Open(Lower, cookie: 5, global: 2).Session);
    }

    [Fact]
    public void An_open_with_a_new_cookie_replaces_the_session()
    {
        var old = Open(Lower, cookie: 5, global: 1).Session;

        var open = Open(Lower, cookie: 6, global: 2);

        Assert.NotSame(old, open.Session);
        Assert.Same(old, open.Replaced);
        Assert.Equal(1, _table.Count);
    }

    [Fact]
    public void The_lower_address_wins_a_connection_race()
    {
        var toLower = _table.Connect(Lower, Name);
        var toHigher = _table.Connect(Higher, Name);

        Assert.Same(toLower, Open(Lower, cookie: 5, global: 1).Session);
        Assert.IsType<SessionDecision.Wait>(_table.Decide(
            new SessionRequest.Open(Ident(Higher, cookie: 6, global: 1, IdentFlags.None)), PeerPolicy.Lossless, Name));
        Assert.Equal(0ul, toHigher.ServerCookie);
    }

    [Fact]
    public void Resuming_a_half_open_session_causes_a_partial_reset_that_keeps_the_session()
    {
        // It accepted our session, its answer was lost on the way, and now it connects to us.
        var session = _table.Connect(Lower, Name);

        var decision = _table.Decide(
            new SessionRequest.Resume(new SessionReconnect(Lower, session.ClientCookie, 99, 1, 1, 0)), PeerPolicy.Lossless, Name);
        var open = Open(Lower, session.ClientCookie, global: 1);

        Assert.Equal(new SessionDecision.Reset(Full: false), decision);
        Assert.Same(session, open.Session);
        Assert.NotEqual(0ul, session.ServerCookie);
    }

    [Fact]
    public void The_lower_address_wins_a_reconnect_race()
    {
        var lower = Open(Lower, cookie: 5, global: 1).Session;
        var higher = Open(Higher, cookie: 6, global: 1).Session;
        lower.ConnectSequence = 3;
        higher.ConnectSequence = 3;

        Assert.IsType<SessionDecision.Resume>(Resume(lower, Lower, global: 2, connect: 3));
        Assert.IsType<SessionDecision.Wait>(Resume(higher, Higher, global: 2, connect: 3));
    }

    [Fact]
    public void A_full_table_gives_lossy_sessions()
    {
        for (var port = 1; port <= 3; port++)
        {
            Assert.False(Open(MemoryPeers.Address(port, nonce: 1), cookie: 5, global: 1).Session.IsLossy);
        }

        Assert.True(Open(MemoryPeers.Address(4, nonce: 1), cookie: 5, global: 1).Session.IsLossy);
        Assert.Equal(3, _table.Count);
    }

    private SessionDecision.Open Open(EntityAddressVector from, ulong cookie, ulong global, IdentFlags flags = IdentFlags.None) =>
        Assert.IsType<SessionDecision.Open>(_table.Decide(
            new SessionRequest.Open(Ident(from, cookie, global, flags)), PeerPolicy.Lossless, Name));

    private SessionDecision Resume(Session session, EntityAddressVector from, ulong global, ulong connect, EntityName? name = null) =>
        _table.Decide(
            new SessionRequest.Resume(new SessionReconnect(from, session.ClientCookie, session.ServerCookie, global, connect, 0)),
            PeerPolicy.Lossless,
            name ?? Name);

    private static ClientIdent Ident(EntityAddressVector from, ulong cookie, ulong global, IdentFlags flags) =>
        new(from, Us.Addresses.Addresses[0], 0, global, Features.Default, Features.None, flags, cookie);
}
