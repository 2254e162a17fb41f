using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Tests.Protocol;

/// <summary>How a client takes a server's answers to a session that it wants to take up.</summary>
public sealed class RetryTests
{
    [Fact]
    public void After_Retry_the_client_uses_a_higher_connect_sequence()
    {
        var (session, cluster, tickets) = Open();
        List<SessionReconnect> asked = [];
        using var link = Again(cluster, session, tickets, resume =>
        {
            asked.Add(resume);
            return asked.Count == 1 ? new SessionDecision.Retry(41) : null;
        });

        link.Run();

        Assert.Equal([1ul, 42ul], asked.Select(resume => resume.ConnectSequence));
        Assert.IsType<ConnectionEffect.Ready>(Assert.Single(link.ClientEffects));
    }

    [Fact]
    public void After_RetryGlobal_the_client_uses_a_higher_global_sequence()
    {
        var (session, cluster, tickets) = Open();
        List<SessionReconnect> asked = [];
        using var link = Again(cluster, session, tickets, resume =>
        {
            asked.Add(resume);
            return asked.Count == 1 ? new SessionDecision.RetryGlobal(1000) : null;
        });

        link.Run();

        Assert.Equal(1001ul, asked[1].GlobalSequence);
        Assert.IsType<ConnectionEffect.Ready>(Assert.Single(link.ClientEffects));
    }

    [Fact]
    public void After_Wait_the_client_abandons_its_attempt_and_keeps_its_session()
    {
        var (session, cluster, tickets) = Open();
        session.TryEnqueue(MemoryPeers.Message(9));
        using (var link = Again(cluster, session, tickets, _ => new SessionDecision.Wait()))
        {
            link.Run();
            Assert.Single(link.ClientEffects.OfType<ConnectionEffect.WaitForPeer>());
        }

        using var next = Again(cluster, session, tickets, _ => null);
        next.Run();

        Assert.Equal([9], MemoryPeers.Numbers(next.ServerEffects));
    }

    [Fact]
    public void After_a_partial_reset_the_client_keeps_its_session_and_resends_its_messages()
    {
        var (session, cluster, tickets) = Open();
        session.TryEnqueue(MemoryPeers.Message(9));
        using var link = Again(cluster, session, tickets, _ => new SessionDecision.Reset(Full: false));

        link.Run();

        Assert.Equal([9], MemoryPeers.Numbers(link.ServerEffects));
        Assert.DoesNotContain(link.ClientEffects, effect => effect is ConnectionEffect.SessionLost);
    }

    private static (Session Session, MemoryPeers Cluster, ClientTickets Tickets) Open()
    {
        var cluster = new MemoryPeers { ServerPolicy = PeerPolicy.Lossless };
        cluster.Client = cluster.Client with { Addresses = MemoryPeers.Address(5000, nonce: 5) };
        var tickets = cluster.LogIn();
        var session = new SessionTable(cluster.Client, SessionLimits.Default, capacity: 1, cluster.Random.NextBytes)
            .Connect(cluster.Manager.Addresses, name: null);
        using var link = Again(cluster, session, tickets, _ => null);
        link.Run();
        Assert.NotEqual(0ul, session.ServerCookie);
        return (session, cluster, tickets);
    }

    /// <summary>A further connection; the test answers for the server where it wants to.</summary>
    private static MemoryLink Again(
        MemoryPeers cluster, Session session, ClientTickets tickets, Func<SessionReconnect, SessionDecision?> reply)
    {
        var (client, server) = cluster.ManagerConnection(ConnectionMode.Crc, tickets, session);
        return new MemoryLink(
            client,
            server,
            (request, machine) =>
                (request is SessionRequest.Resume resume ? reply(resume.Reconnect) : null) ?? cluster.Decide(request, machine));
    }
}
