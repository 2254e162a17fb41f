using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Upmaps are checked against the pending changes, at a cost that does not grow with their number.</summary>
public sealed class UpmapWorkTests
{
    private const int Osds = 6;
    private const uint Pgs = 5000;

    private readonly OsdCluster _cluster = new(Osds);

    public UpmapWorkTests()
    {
        _cluster.Leader.Text("osd set-require-min-compat-client", ("version", "luminous"));
        _cluster.Leader.Text("osd pool create", ("pool", "p"), ("pg_num", 64), ("size", 2));
    }

    [Fact]
    public void The_last_command_of_a_batch_allocates_no_more_than_an_early_one()
    {
        var pending = _cluster.Service.Pending;
        pending.NewPools[1] = LargePool(_cluster.Map);
        var mapper = new PgMapper(pending.Preview());
        SetItems(mapper, 0);
        var early = SetItems(mapper, 1);
        for (var seed = 3u; seed < Pgs; seed++)
        {
            pending.NewPgUpmapItems[new PgId(1, seed)] = [Move(mapper, seed)];
        }

        var last = SetItems(mapper, 2);

        Assert.Equal((int)Pgs, pending.NewPgUpmapItems.Count);
        Assert.InRange(last, 1, early * 2);
    }

    [Fact]
    public void Marking_an_OSD_out_drops_exactly_its_upmaps_and_a_snapshot_checks_none()
    {
        var map = _cluster.Map;
        map = map with { Client = map.Client with { Pools = new Dictionary<long, PgPool> { [1] = LargePool(map) } } };
        var mapper = new PgMapper(map);
        var items = Enumerable.Range(0, (int)Pgs)
            .ToDictionary(static seed => new PgId(1, (uint)seed), seed => new[] { Move(mapper, (uint)seed) });
        var pending = new PendingOsdMap(map with { Client = map.Client with { PgUpmapItems = items } });
        pending.NewPools[1] = map.Client.Pools[1] with { SnapSequence = 9 };
        var before = Allocations.OfThisThread();
        Assert.False(pending.Upmaps.DropWrongUpmaps());
        Assert.InRange(Allocations.OfThisThread() - before, 0, Pgs); // A snapshot moves nothing, so no PG is looked at.

        pending.MarkOut(0, automatically: false);

        Assert.True(pending.Upmaps.DropWrongUpmaps());
        var left = pending.Preview().Client.PgUpmapItems;
        Assert.DoesNotContain(left.Values, static pairs => pairs[0].To == 0 || pairs[0].From == 0);
        var unaffected = items.Where(pair => pair.Value[0].To != 0 && !mapper.Map(pair.Key).Up.Contains(0)).ToList();
        Assert.NotEmpty(unaffected);
        Assert.All(unaffected, pair => Assert.Contains(pair.Key, left));
    }

    [Fact]
    public void The_view_of_pending_changes_maps_every_PG_as_the_next_epoch_does()
    {
        var mapper = _cluster.Service.Mapper;
        var current = _cluster.Map.Client with
        {
            PgTemp = new Dictionary<PgId, int[]> { [new(1, 1)] = [4, 5], [new(1, 2)] = [5, 4] },
            PrimaryTemp = new Dictionary<PgId, int> { [new(1, 2)] = 4 },
            PgUpmapItems = new Dictionary<PgId, (int, int)[]> { [new(1, 3)] = [Move(mapper, 3)], [new(1, 4)] = [Move(mapper, 4)] },
        };
        var pending = new PendingOsdMap(_cluster.Map with { Client = current });
        pending.MarkDown(1);
        pending.MarkOut(2, automatically: false);
        pending.NewPrimaryAffinity[3] = 0x4000;
        pending.NewPools[1] = current.Pools[1] with { PgCount = 80 };
        pending.NewPgTemp[new PgId(1, 1)] = [];
        pending.NewPrimaryTemp[new PgId(1, 2)] = -1;
        pending.OldPgUpmapItems.Add(new PgId(1, 3));
        pending.NewPgUpmap[new PgId(1, 5)] = [5, 0];

        var (view, next) = (new PgMapper(pending.Placement.View()), new PgMapper(pending.Preview()));

        for (var seed = 0u; seed <= 80; seed++)
        {
            Assert.Equal(Text(next.Map(new PgId(1, seed))), Text(view.Map(new PgId(1, seed))));
        }
    }

    private static string Text(PgPlacement pg) =>
        $"{string.Join(',', pg.Up)} {pg.UpPrimary} {string.Join(',', pg.Acting)} {pg.ActingPrimary}";

    private static PgPool LargePool(OsdMap map) => map.Client.Pools[1] with { PgCount = Pgs, PgpCount = Pgs, PgCountPending = Pgs };

    private static (int From, int To) Move(PgMapper mapper, uint seed)
    {
        var up = mapper.Map(new PgId(1, seed)).Up;
        return (up[1], Enumerable.Range(0, Osds).Except(up).ElementAt((int)(seed % 3)));
    }

    /// <returns>The bytes that the command allocated.</returns>
    private long SetItems(PgMapper mapper, uint seed)
    {
        var (from, to) = Move(mapper, seed);
        var before = Allocations.OfThisThread();
        _cluster.Leader.Command("osd pg-upmap-items", commit: false, ("pgid", $"1.{seed:x}"), ("id", new[] { $"{from}", $"{to}" }));
        return Allocations.OfThisThread() - before;
    }
}
