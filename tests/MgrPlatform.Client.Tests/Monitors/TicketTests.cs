using MgrPlatform.Client.Monitors;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Auth;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Tests.Monitors;

public sealed class TicketTests
{
    private static readonly EntityName Manager = new(EntityType.Manager, "x");

    [Fact]
    public void Tickets_of_sixty_seconds_are_renewed_every_forty_five_seconds_for_an_hour()
    {
        var harness = new MachineHarness();
        harness.Keys.TicketLife = TimeSpan.FromSeconds(60);
        harness.Connect();
        var tickets = harness.Tickets(4101);
        harness = Reconnect(harness, tickets);
        var renewals = 0;

        while (harness.Now < TimeSpan.FromHours(1))
        {
            var issued = harness.Now;
            harness.Pass(TimeSpan.FromSeconds(45));
            var request = Assert.Single(harness.Sent.OfType<MAuth>());
            Assert.InRange(harness.Now - issued, TimeSpan.FromSeconds(44), TimeSpan.FromSeconds(59));
            harness.Keys.Rotate();

            harness.Receive(2, harness.Renew(request, tickets));

            var renewed = harness.Last.OfType<MonitorClientEffect.TicketsChanged>().Single().Tickets!;
            Assert.Equal(4, renewed.Services.Count);
            Assert.NotEqual(tickets.Services[EntityType.Osd].Blob.KeyId, renewed.Services[EntityType.Osd].Blob.KeyId);
            tickets = renewed;
            renewals++;
        }

        Assert.InRange(renewals, 79, 81);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_client_that_wants_a_new_global_id_authenticates_without_its_tickets(bool hasSession)
    {
        var harness = new MachineHarness().Connect();
        if (!hasSession)
        {
            harness.Pass(TimeSpan.FromSeconds(5)).Close(1);
            Assert.NotNull(Assert.Single(harness.Opens).Earlier);
        }

        harness.Step(new MonitorClientInput.NewGlobalIdWanted());

        var attempt = Assert.Single(harness.Opens);
        Assert.Null(attempt.Earlier);
        Assert.Single(harness.Last.OfType<MonitorClientEffect.Close>());
        harness.Open(attempt.Connection, globalId: 5000);
        var happened = Assert.Single(harness.Last.OfType<MonitorClientEffect.Happened>());
        Assert.Equal(5000UL, Assert.IsType<MonitorEvent.SessionOpened>(happened.Event).GlobalId);
    }

    [Fact]
    public void A_ticket_request_without_a_reply_is_resent()
    {
        var harness = new MachineHarness();
        harness.Keys.TicketLife = TimeSpan.FromSeconds(60);
        harness.Connect();

        harness.Pass(TimeSpan.FromSeconds(75));

        Assert.Equal(4, harness.Sent.OfType<MAuth>().Count());
    }

    [Fact]
    public void The_AUTH_ticket_is_renewed_by_reauthenticating_with_the_same_global_id()
    {
        var harness = new MachineHarness(change: static options => options with { Services = EntityType.None });
        harness.Keys.AuthTicketLife = TimeSpan.FromHours(4);
        harness.Keys.TicketLife = TimeSpan.FromHours(72);
        harness.Connect();

        harness.Pass(TimeSpan.FromHours(3));

        Assert.Contains(harness.Last, static effect => effect is MonitorClientEffect.Close { Connection: 1 });
        Assert.Equal(4101UL, harness.Opens.First().Earlier!.GlobalId);
    }

    [Fact]
    public void The_client_reauthenticates_when_its_AUTH_ticket_is_refused()
    {
        var harness = new MachineHarness();
        harness.Keys.TicketLife = TimeSpan.FromSeconds(60);
        harness.Connect().Pass(TimeSpan.FromSeconds(45));

        harness.Receive(1, new MAuthReply(2, 0, 4101, WireWriter.Encode(new ServiceTicketsReply(-13, null)), ""));

        Assert.Single(harness.Opens);
    }

    [Fact]
    public void A_rejected_ticket_is_renewed_immediately()
    {
        var harness = new MachineHarness().Connect();

        harness.Step(new MonitorClientInput.TicketRejected());

        Assert.Single(harness.Sent.OfType<MAuth>());
        Assert.Empty(harness.Step(new MonitorClientInput.TicketRejected()).Sent);
    }

    [Fact]
    public void Rotating_keys_are_fetched_again_after_each_rotation()
    {
        var harness = Daemon();
        var asked = 0;

        while (harness.Now < TimeSpan.FromMinutes(30))
        {
            harness.Pass(TimeSpan.FromSeconds(66));
            asked += harness.Sent.OfType<MAuth>().Count(IsForRotatingKeys);
            harness.Keys.Rotate();
            harness.Receive(1, harness.Rotating(EntityType.Manager));
        }

        Assert.InRange(asked, 26, 28);
    }

    [Fact]
    public void Keys_that_have_not_rotated_yet_are_requested_again_after_a_delay()
    {
        var harness = Daemon();

        harness.Pass(TimeSpan.FromSeconds(66));
        Assert.Single(harness.Sent.OfType<MAuth>(), IsForRotatingKeys);
        harness.Receive(1, KeysOf(harness, monitorsAhead: TimeSpan.FromSeconds(-66)));

        Assert.DoesNotContain(harness.Pass(TimeSpan.FromSeconds(7.4)).Sent.OfType<MAuth>(), IsForRotatingKeys);
        Assert.Single(harness.Pass(TimeSpan.FromSeconds(0.2)).Sent.OfType<MAuth>(), IsForRotatingKeys);
    }

    [Theory]
    [InlineData(-2)]
    [InlineData(2)]
    public void A_manager_with_a_wrong_clock_fetches_the_keys_before_they_rotate(int hours)
    {
        var harness = Daemon();

        harness.Receive(1, KeysOf(harness, monitorsAhead: TimeSpan.FromHours(hours)));

        Assert.Contains(harness.Pass(TimeSpan.FromSeconds(30)).Sent.OfType<MAuth>(), IsForRotatingKeys);
    }

    [Fact]
    public void A_manager_with_a_fast_clock_accepts_a_ticket_until_its_key_is_dropped()
    {
        var harness = Daemon();
        var keys = harness.Keys;
        var monitorsTime = UTime.From(DateTimeOffset.UtcNow.AddHours(-2));
        var ticket = new TicketIssuer(keys, monitorsTime, TestKeys.Random).Issue(EntityType.Manager, Manager, 7, keys.Find(Manager)!);
        var credentials = new ClusterCredentials(harness.Options, static () => { }, static () => { });

        Assert.IsType<ServerAuthStep.Send>(RotateAndConnect());
        Assert.IsType<ServerAuthStep.Refused>(RotateAndConnect());

        ServerAuthStep RotateAndConnect()
        {
            keys.Rotate();
            credentials.Take(new MonitorClientEffect.RotatingKeysChanged(keys.Rotating(EntityType.Manager, monitorsTime)));
            var request = new AuthRequest(AuthMethod.Cephx, [1], new CephxServiceAuthenticator(7, ticket, TestKeys.Random).Begin());
            return credentials.VerifierFor(EntityType.Manager, [ConnectionMode.Crc])!.Begin(request);
        }
    }

    [Fact]
    public void When_the_services_keys_are_wiped_tickets_and_rotating_keys_are_renewed()
    {
        var harness = Daemon();

        harness.Receive(1, new MMonMap(MachineHarness.Map(1, epoch: 2, authEpoch: 12)));

        Assert.Equal(2, harness.Sent.OfType<MAuth>().Count());
    }

    [Fact]
    public void Key_requests_caused_by_peers_with_bad_tickets_are_rate_limited()
    {
        var harness = Daemon();
        var asked = 0;

        for (var i = 0; i < 100; i++)
        {
            harness.Step(new MonitorClientInput.RotatingKeysStale());
            asked += harness.Sent.OfType<MAuth>().Count();
            harness.Pass(TimeSpan.FromSeconds(0.1));
            asked += harness.Sent.OfType<MAuth>().Count();
        }

        Assert.InRange(asked, 1, 3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reauthentication_waits_a_bounded_time_for_a_pending_command_instead_of_resending_it(bool hasReply)
    {
        var harness = new MachineHarness(change: static options => options with { Services = EntityType.None });
        harness.Keys.AuthTicketLife = TimeSpan.FromSeconds(80);
        harness.Keys.TicketLife = TimeSpan.FromHours(72);
        harness.Connect().Step(new MonitorClientInput.CommandGiven(5, "{}", default, TimeSpan.MaxValue));

        Assert.Empty(harness.Pass(TimeSpan.FromSeconds(65)).Opens);
        if (hasReply)
        {
            harness.Receive(1, new Wire.Messages.Commands.MMonCommandAck(0, 0, "", ["{}"]), transactionId: 5);
        }
        else
        {
            harness.Pass(TimeSpan.FromSeconds(6));
        }

        Assert.Single(harness.Opens);
    }

    private static MachineHarness Daemon()
    {
        var harness = new MachineHarness(change: static options => options with { RotatingService = EntityType.Manager }, name: Manager);
        harness.Keys.TicketLife = TimeSpan.FromSeconds(60);
        harness.Connect();
        harness.Keys.TicketLife = TimeSpan.FromSeconds(60);
        return harness.Receive(1, harness.Rotating(EntityType.Manager));
    }

    private static MachineHarness Reconnect(MachineHarness harness, ClientTickets tickets)
    {
        harness.Pass(TimeSpan.FromSeconds(5)).Close(1).Open(2, tickets: tickets);
        return harness;
    }

    private static MAuthReply KeysOf(MachineHarness harness, TimeSpan monitorsAhead)
    {
        var keys = harness.Keys.Rotating(EntityType.Manager, UTime.From(harness.Moment.Wall.ToTimeSpan() + monitorsAhead));
        var sealedKeys = Envelope.Seal(harness.Keys.Find(Manager)!.Key, KeyUsage.RotatingKeys, keys, TestKeys.Random);
        return new MAuthReply(2, 0, 0, WireWriter.Encode(new RotatingKeysReply(0, sealedKeys)), "");
    }

    private static bool IsForRotatingKeys(MAuth request) => request.Payload.Length == 2;
}
