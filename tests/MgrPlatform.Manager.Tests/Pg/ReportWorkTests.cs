using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Tests.Daemons;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Pg;

/// <summary>Counts what steady reports allocate, and checks that the reuse of storage is invisible to readers.</summary>
public sealed class ReportWorkTests
{
    private const int Osds = 8;

    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public void A_PG_report_allocates_one_kilobyte_however_many_PGs_it_has(int pgsPerOsd)
    {
        var cluster = new BusyCluster(Osds, Osds * pgsPerOsd);
        cluster.Run(rounds: 4);
        cluster.Documents.Find("df");
        cluster.Run(rounds: 1);
        var reports = cluster.NextReports();

        var before = Allocations.OfThisThread();
        cluster.Send(reports);

        Assert.InRange((Allocations.OfThisThread() - before) / Osds, 0, 1024);
        Assert.Equal(60L * Osds * pgsPerOsd, cluster.Tick().Sum.LogSize);
    }

    [Fact]
    public void A_report_of_400_changing_counters_allocates_only_its_message()
    {
        const int Rounds = 60;
        var index = new DaemonStateIndex(new ServiceRegistry());
        var session = Reports.Osd(0);
        var types = Enumerable.Range(0, 400).Select(static i => Reports.Type($"osd.c{i}")).ToArray();
        var reports = Enumerable.Range(0, 2 * Rounds)
            .Select(round => Reports.Report("0", types, round == 0 ? types : [], [.. types.Select(_ => 1000 * (ulong)round)]))
            .Select(static report => MessageCodec.EncodeFront(report with { HealthMetrics = [default, default] }))
            .ToArray();
        index.Open(session, Reports.Open("0"), now: 0);
        Send(reports.AsSpan(..Rounds));

        var before = Allocations.OfThisThread();
        Send(reports.AsSpan(Rounds..));

        Assert.InRange((Allocations.OfThisThread() - before) / Rounds, 0, 300);

        void Send(ReadOnlySpan<byte[]> fronts)
        {
            foreach (var front in fronts)
            {
                var report = (MMgrReport)MessageCodec.Decode(MessageType.MgrReport, MMgrReport.KindOf.Version, 1, front);
                Assert.True(index.Report(session, report, now: 1).IsAccepted);
            }
        }
    }

    [Fact]
    public void A_document_stays_consistent_when_reports_arrive_while_it_is_serialized()
    {
        var undisturbed = new BusyCluster(Osds, Osds);
        BusyCluster? cluster = null;
        cluster = new BusyCluster(Osds, Osds, release: () =>
        {
            cluster!.Run(rounds: 3); // The source asks for the release after it has chosen a snapshot.
            return Release.Pacific;
        });
        undisturbed.Run(rounds: 4);
        cluster.Run(rounds: 4);

        Assert.Equal(undisturbed.Documents.Find("pg_dump")!.Json.ToArray(), cluster.Documents.Find("pg_dump")!.Json.ToArray());
    }

    [Fact]
    public void The_empty_alert_entries_of_real_OSDs_are_stored_once_and_left_out_of_the_sum()
    {
        var scene = PgScene.Load("healthy");
        var map = scene.PlayAtRest();
        var before = map.Current.Osds[0].Alerts;

        map.Ingest(0, scene.ReportOf(0, []));

        Assert.Empty(Assert.Single(before).Value);
        Assert.Same(before, map.Advance(scene.Now).Osds[0].Alerts);
        Assert.Empty(map.Current.OsdSum.Alerts);
    }

    [Fact]
    public void A_truncated_report_changes_nothing()
    {
        var cluster = new BusyCluster(Osds, 3 * Osds);
        cluster.Run(rounds: 1);
        var before = cluster.Documents.Map;
        var report = cluster.NextReports()[0];

        for (var length = report.Length - 1; length >= 0; length -= 29)
        {
            Assert.Throws<WireFormatException>(() => cluster.Send(0, report.AsSpan(0, length)));
        }

        var after = cluster.Tick();
        Assert.Same(before.Pools[0].Pgs, after.Pools[0].Pgs);
        Assert.Same(before.Pools[0].Statfs, after.Pools[0].Statfs);
        Assert.Same(before.Osds, after.Osds);
    }
}
