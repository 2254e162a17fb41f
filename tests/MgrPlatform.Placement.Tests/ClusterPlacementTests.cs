using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Manager.State;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

public sealed class ClusterPlacementTests
{
    private readonly OsdMap _map = RackMap.Load();

    [Fact]
    public void An_old_epoch_is_mapped_as_it_was_until_it_is_dropped_and_then_is_an_error()
    {
        var history = new OsdMapHistory();
        history.Add(Epoch(1));
        for (var epoch = 2u; epoch <= OsdMapHistory.MaxEpochs; epoch++)
        {
            history.Add(Epoch(epoch, osdOut: 0));
        }

        Assert.Contains(Pool(new ClusterPlacement(history), 1), static pg => pg.Up.Contains(0));
        Assert.DoesNotContain(Pool(new ClusterPlacement(history), 0), static pg => pg.Up.Contains(0));

        history.Add(Epoch(501));

        var error = Assert.Throws<ModuleCallException>(() => Pool(new ClusterPlacement(history), 1));
        Assert.Equal(-Errno.Stale, error.Errno);
        Assert.StartsWith("the manager does not have OSD map epoch 1; it keeps epochs 2 to 501.", error.Message, StringComparison.Ordinal);
        Assert.Throws<ModuleCallException>(() => Pool(new ClusterPlacement(history), 502));
    }

    [Fact]
    public void Epochs_that_change_much_are_kept_for_a_shorter_time()
    {
        var history = new OsdMapHistory(memoryLimit: 1000);
        for (var epoch = 1u; epoch <= 100; epoch++)
        {
            history.Add(Epoch(epoch, osdOut: (int)epoch % 2));
        }

        Assert.Equal(101u - OsdMapHistory.MinEpochs, history.Oldest!.Epoch);
    }

    [Fact]
    public void A_pool_is_mapped_once_per_epoch_and_the_next_epoch_maps_only_what_can_move()
    {
        var history = new OsdMapHistory();
        history.Add(Epoch(1));
        history.Add(Epoch(2, osdOut: 0));
        var placement = new ClusterPlacement(history);

        var before = Pool(placement, 1);
        Pool(placement, 2);
        Pool(placement, 1);

        Assert.Equal(before.Count, placement.MapperOf(1)!.ComputedPgs);
        Assert.Equal(before.Count(static pg => pg.Up.Contains(0)), placement.MapperOf(2)!.ComputedPgs);
    }

    [Fact]
    public void A_large_pool_comes_in_pages_that_match_single_requests_with_the_same_draft()
    {
        var pool = _map.Client.Pools[RackMap.ByHost] with { PgCount = 70_000, PgpCount = 1000 };
        var history = new OsdMapHistory();
        history.Add(_map with { Client = _map.Client with { Pools = new Dictionary<long, PgPool> { [RackMap.ByHost] = pool } } });
        var placement = new ClusterPlacement(history);
        var draft = new OsdMapDraft { Weights = new Dictionary<int, double> { [0] = 0 } };

        var first = placement.FindPage(RackMap.ByHost, 0, draft)!;
        var second = placement.FindPage(RackMap.ByHost, (uint)first.Pgs.Count, draft)!;

        Assert.Equal((70_000u, 70_000), (first.PgCount, first.Pgs.Count + second.Pgs.Count));
        Assert.Equal(placement.FindPgs(RackMap.ByHost, 69_999, draft)![0].Up, second.Pgs[^1].Up);
        Assert.DoesNotContain(second.Pgs, static pg => pg.Up.Contains(0));
        Assert.Empty(placement.FindPage(RackMap.ByHost, uint.MaxValue, draft)!.Pgs);
    }

    private static IReadOnlyList<PlacedPg> Pool(ClusterPlacement placement, long epoch) =>
        placement.FindPage(RackMap.ByHost, 0, new OsdMapDraft { Epoch = epoch })!.Pgs;

    private OsdMap Epoch(uint epoch, int osdOut = -1) => _map with
    {
        Client = _map.Client with
        {
            Epoch = epoch,
            OsdWeights = [.. _map.Client.OsdWeights.Select((weight, osd) => osd == osdOut ? 0 : weight)],
        },
    };
}
