using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Which OSD is told to make which groups, and with what.</summary>
public sealed class PgOrdersTests
{
    private readonly OsdCluster _cluster = new(3);

    public PgOrdersTests()
    {
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 8), ("size", 2));
    }

    [Fact]
    public void Each_PG_create_message_has_the_history_as_of_the_accompanying_map()
    {
        var order = Assert.Single(Tell(Subscribe(0)));

        Assert.Equal(_cluster.Map.Epoch, order.Epoch);
        Assert.Equal(order.Pgs.Keys, order.Histories.Keys);
        Assert.All(order.Histories, pair =>
        {
            Assert.Equal(order.Pgs[pair.Key].Epoch, pair.Value.History.Created);
            Assert.True(pair.Value.PastIntervals.IsEmpty);
        });
    }

    [Fact]
    public void The_new_primary_of_an_uncreated_PG_gets_its_past_intervals()
    {
        var session = Subscribe(1);
        Tell(session);
        var former = Enumerable.Range(0, 8).Select(static seed => new PgId(1, (uint)seed))
            .Where(group => _cluster.Service.Mapper.Map(group).ActingPrimary == 0).ToList();

        _cluster.Leader.Context.Effects = [];
        _cluster.Leader.Command("osd down", ("ids", new[] { "0" }));
        var order = Assert.Single(OrdersTo(session));

        var mine = former.Where(group => _cluster.Service.Mapper.Map(group).ActingPrimary == 1).ToList();
        Assert.NotEmpty(mine);
        Assert.Equal(mine, order.Pgs.Keys.Select(static shard => shard.Pg));
        Assert.All(order.Histories.Values, history =>
        {
            Assert.Equal(history.History.SameIntervalSince - 1, history.PastIntervals.Last);
            Assert.Contains(history.PastIntervals.Participants, static shard => shard.Osd == 0);
        });
    }

    [Fact]
    public void An_OSD_that_resubscribes_is_sent_its_pending_PG_creations_again()
    {
        var told = Assert.Single(Tell(Subscribe(0, _cluster.Map.Epoch)));

        var again = Assert.Single(Tell(Subscribe(0, _cluster.Map.Epoch)));

        Assert.Equal(told.Pgs, again.Pgs);
    }

    private (MonitorSession Session, SessionSubscription Subscription) Subscribe(int osd, ulong next = 0)
    {
        var session = _cluster.Leader.Connect($"osd.{osd}", $"v2:127.0.0.1:{6800 + osd}/1");
        return (session, session.Subscribe("osd_pg_creates", next, isOnce: false));
    }

    private List<MOSDPGCreate2> Tell((MonitorSession Session, SessionSubscription Subscription) osd)
    {
        _cluster.Leader.Context.Effects = [];
        _cluster.Service.Update(osd.Session, osd.Subscription);
        return OrdersTo(osd);
    }

    private List<MOSDPGCreate2> OrdersTo((MonitorSession Session, SessionSubscription Subscription) osd) =>
        [
            .. _cluster.Leader.Context.Effects.OfType<MonitorEffect.Send>().Where(send => send.Connection == osd.Session.Connection)
                .Select(static send => send.Message).OfType<MOSDPGCreate2>(),
        ];
}
