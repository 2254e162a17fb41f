using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Scaling;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Pg;

/// <summary>A missing or outdated report permits no irreversible step. Two PGs are on osd.0 to osd.2, and osd.3 has none mapped.</summary>
public sealed class MissingReportTests
{
    private const int Spare = 3;
    private const PgState Clean = PgState.Active | PgState.Clean;
    private const PgState Degraded = PgState.Active | PgState.Degraded;

    private readonly PgMap _map = new(new PgMapOptions(), default);

    [Theory]
    [InlineData("osd ok-to-stop")]
    [InlineData("osd safe-to-destroy")]
    [InlineData("osd destroy")]
    [InlineData("osd purge")]
    public void A_new_manager_approves_nothing_until_every_PG_is_reported(string command)
    {
        Assert.Equal(Errno.TryAgain, Ask(command, Spare));

        Follow();
        ReportPgs(Clean, count: 1);
        Assert.Equal(Errno.TryAgain, Ask(command, Spare));

        ReportPgs(Clean);
        Assert.Equal(0, Ask(command, Spare));
    }

    [Fact]
    public void An_OSD_with_mapped_PGs_or_without_a_report_is_not_safe_to_destroy()
    {
        Follow();
        ReportPgs(Degraded);

        Assert.Equal(Errno.Busy, Ask("osd safe-to-destroy", 1));
        Assert.Equal(Errno.TryAgain, Ask("osd safe-to-destroy", Spare));
    }

    [Fact]
    public void An_OSD_that_is_out_is_not_safe_to_destroy_while_it_stores_PGs_and_any_PG_is_unclean()
    {
        var storing = OsdStat.Zero with { PgCount = 1, Statfs = StoreStatfs.Zero with { Total = 100 } };
        Follow();
        ReportPgs(Degraded);
        Report(Spare, new MPGStats { OsdStat = storing });

        Follow(markedOut: Spare);
        Assert.Equal(Errno.Busy, Ask("osd safe-to-destroy", Spare));

        Report(Spare, new MPGStats { OsdStat = storing });
        Assert.Equal(Errno.Busy, Ask("osd safe-to-destroy", Spare));

        Report(Spare, new MPGStats { OsdStat = storing with { PgCount = 0 } });
        Assert.Equal(0, Ask("osd safe-to-destroy", Spare));
    }

    [Fact]
    public void A_stale_PG_does_not_count_as_clean()
    {
        Follow();
        ReportPgs(Clean);

        Follow(down: 0);

        Assert.Equal(Errno.TryAgain, Ask("osd safe-to-destroy", Spare));
    }

    [Fact]
    public void Ok_to_stop_does_not_count_an_OSD_that_went_down_after_the_last_report()
    {
        Follow();
        ReportPgs(Clean);
        Assert.Equal(0, Ask("osd ok-to-stop", 1));

        Follow(down: 2);

        Assert.Equal(Errno.Busy, Ask("osd ok-to-stop", 1));
    }

    [Theory]
    [InlineData(1u)]
    [InlineData(4u)]
    public void Unknown_and_stale_PGs_are_neither_merged_nor_split(uint target)
    {
        Follow(target: target);
        ReportPgs(Clean, count: 1);
        Assert.Empty(PgNumberPlan.Commands(_map.Current, new PgNumberOptions()));

        ReportPgs(Clean);
        Assert.Single(PgNumberPlan.Commands(_map.Current, new PgNumberOptions()));

        Follow(down: 0, target: target);
        Assert.Empty(PgNumberPlan.Commands(_map.Current, new PgNumberOptions()));
    }

    [Fact]
    public void A_snapshot_counts_as_purged_only_when_every_PG_of_its_pool_reports_that()
    {
        Follow();
        ReportPgs(Clean, count: 1);
        Assert.Empty(_map.Current.PurgedSnaps);

        ReportPgs(Clean);
        Assert.Equal([new SnapInterval(2, 2)], _map.Current.PurgedSnaps[1]);
    }

    [Fact]
    public void A_new_manager_keeps_the_service_map_and_restarts_the_grace_period()
    {
        var gateway = new DaemonKey("rgw", "a");
        var address = new EntityAddress(EntityAddressType.Any, 1, new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 0));
        var former = new ServiceRegistry();
        former.Register(gateway, 1, address, new Dictionary<string, string>(), now: 0);
        Assert.Null(former.Next(now: 0)); // It has not loaded the monitors' map.

        var successor = new ServiceRegistry();
        successor.Load(former.Current, now: 1000);

        Assert.Empty(successor.Silent(now: 1060, grace: 60));
        Assert.Equal(gateway, Assert.Single(successor.Silent(now: 1061, grace: 60)));
    }

    /// <returns>The errno; 0 if the command succeeds or is forwarded to the monitors.</returns>
    private int Ask(string prefix, int osd)
    {
        var command = JsonNode.Parse($$"""{"prefix":"{{prefix}}","id":"{{osd}}","ids":["{{osd}}"]}""")!.AsObject();
        return -BuiltInCommands.Reply(command, new BuiltInContext(_map.Current, default))!.Result?.Code ?? 0;
    }

    private void Follow(int down = -1, int markedOut = -1, uint target = 2)
    {
        int[] osds = [0, 1, 2, Spare];
        var pool = new PgPool
        {
            Size = 3, MinSize = 2, PgCount = 2, PgCountPending = 2, PgCountTarget = target, PgpCount = 1, PgpCountTarget = 1,
        };
        var client = new OsdMapClientPart
        {
            MaxOsd = osds.Length,
            OsdStates = [.. osds.Select(osd => (uint)(osd == down ? OsdState.Exists : OsdState.Exists | OsdState.Up))],
            OsdWeights = [.. osds.Select(osd => osd == markedOut ? 0u : 0x10000u)],
            Pools = new Dictionary<long, PgPool> { [1] = pool },
        };
        _map.Follow(new OsdMap(client, new OsdMapDaemonPart(), 0), default);
    }

    private void ReportPgs(PgState state, int count = 2)
    {
        var pg = new PgStat { State = state, ActingPrimary = 0, UpPrimary = 0, Up = [0, 1, 2], Acting = [0, 1, 2] };
        var pgs = Enumerable.Range(0, count).ToDictionary(
            static seed => new PgId(1, (uint)seed), seed => pg with { PurgedSnaps = [new SnapInterval((ulong)seed + 1, 3)] });
        Report(0, new MPGStats { PgStats = pgs });
    }

    private void Report(int osd, MPGStats report)
    {
        _map.Ingest(osd, report);
        _map.Advance(new UTime(2, 0));
    }
}
