using MgrPlatform.Plugins.Diagnose.Monitors;
using static MgrPlatform.Plugins.Diagnose.Tests.Monitors.DaemonCluster;

namespace MgrPlatform.Plugins.Diagnose.Tests.Monitors;

public sealed class MonitorAnalysisTests
{
    private readonly DaemonCluster _cluster = new();

    [Theory]
    [InlineData("refuses hangs responds", null, "MON_NO_QUORUM mon.a,mon.b")]
    [InlineData("responds responds responds", null, "MON_NO_QUORUM mon.a,mon.b,mon.c")]
    [InlineData("responds responds responds", "authentication failed", "")]
    public async Task Monitors_that_serve_nothing_are_blamed_unless_they_refuse_the_key(string outcomes, string? refusal, string expected)
    {
        Probe(serving: false, outcomes, refusal);

        Assert.Equal(expected, await RunAsync());
        Assert.Equal(["health", "monitors"], _cluster.Diagnosis.Skipped.Select(static skipped => skipped.Id));
        Assert.All(_cluster.Diagnosis.Findings, static found => Assert.Contains("Do not erase", found.Advice, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("refuses", "mon.c is down.")]
    [InlineData("responds", "mon.c is running, but is not in the quorum.")]
    public async Task A_monitor_outside_the_quorum_is_found_without_a_health_check(string outcome, string cause)
    {
        Probe(serving: true, $"responds responds {outcome}");
        _cluster.Replies["quorum_status"] = """{"quorum_names": ["a", "b"]}""";

        Assert.Equal("MON_DOWN mon.c", await RunAsync());
        Assert.Equal(cause, _cluster.Diagnosis.Findings[0].Cause);
    }

    [Fact]
    public async Task A_broken_link_is_named_and_explains_why_a_running_monitor_is_left_out()
    {
        Probe(serving: true, "responds responds responds");
        _cluster.Replies["quorum_status"] = """{"quorum_names": ["a", "c"]}""";
        _cluster.Raise("MON_NETSPLIT", "Netsplit detected between mon.a and mon.b");

        Assert.Equal("MON_NETSPLIT mon.a,mon.b; MON_DOWN mon.b", await RunAsync());
        Assert.Equal("Repair its broken links to the other monitors.", _cluster.Diagnosis.Findings[1].Advice);
    }

    [Fact]
    public async Task A_quorum_member_that_does_not_respond_prevents_an_all_clear()
    {
        Probe(serving: true, "responds responds refuses");

        Assert.Equal("", await RunAsync());
        Assert.Single(_cluster.Diagnosis.Skipped);
    }

    [Theory]
    [InlineData("report", "MON_DOWN mon.b")]
    [InlineData("cluster", "")]
    public async Task Only_a_file_takes_the_quorum_from_the_health_check(string kind, string expected)
    {
        _cluster.Documents["data_source"] = Json(new { kind });
        _cluster.Raise("MON_DOWN", "mon.b (rank 1) addr [v2:10.0.0.2:3300/0,v1:10.0.0.2:6789/0] is down (out of quorum)");

        Assert.Equal(expected, await RunAsync());
    }

    [Theory]
    [InlineData(0, 2, "MON_CLOCK_SKEW mon.c")]
    [InlineData(-1.98, -2, "MON_CLOCK_SKEW mon.a")]
    [InlineData(-2, 2, "MON_CLOCK_SKEW mon.b; MON_CLOCK_SKEW mon.c")]
    public async Task The_clock_that_differs_from_the_majority_is_blamed(double b, double c, string expected)
    {
        var details = new[] { (Id: "b", Skew: b), (Id: "c", Skew: c) }.Where(static monitor => monitor.Skew != 0)
            .Select(static monitor => $"mon.{monitor.Id} clock skew {Math.Abs(monitor.Skew)}s > max 0.05s (latency 0.00131s)");
        _cluster.Raise("MON_CLOCK_SKEW", [.. details]);
        _cluster.Replies["time-sync-status"] = Json(new { time_skew_status = new { b = new { skew = b }, c = new { skew = c } } });

        Assert.Equal(expected, await RunAsync());
    }

    [Fact]
    public async Task A_skew_without_a_known_sign_does_not_shift_the_blame_from_the_leader()
    {
        _cluster.Raise("MON_CLOCK_SKEW", "mon.b clock skew 0.682s > max 0.3s", "mon.c clock skew 0.687s > max 0.3s");
        _cluster.Replies["time-sync-status"] = """{"time_skew_status": {"b": {"skew": -0.69}, "c": {"skew": 0}}}""";

        Assert.Equal("MON_CLOCK_SKEW mon.a", await RunAsync());
    }

    [Theory]
    [InlineData("pg_summary", """{"all": {"active+clean": 5, "active+undersized": 3}}""", "3 PGs are not clean")]
    [InlineData("pg_summary", """{"all": {"active+clean+scrubbing": 8}}""", "compaction")]
    [InlineData("pg_summary", """{"all": {"active+clean": 5, "stale+active+clean": 3}}""", "3 PGs are not clean")]
    [InlineData("pg_summary", "{}", "not known")]
    [InlineData("osd_map", """{"osds": [{"osd": 4, "up": 0, "in": 1}]}""", "osd.4 is down")]
    public async Task A_large_store_gets_its_reason(string document, string json, string reason)
    {
        _cluster.Documents[document] = json;
        _cluster.Raise("MON_DISK_LOW", "mon.b has 12% avail");
        _cluster.Raise("MON_DISK_BIG", "mon.a is 17 GiB >= mon_data_size_warn (15 GiB)");

        Assert.Equal("MON_DISK_FULL mon.b; MON_STORE_LARGE mon.a", await RunAsync());
        Assert.Contains(reason, _cluster.Diagnosis.Findings[1].Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a,b a,b,c a,b a,b,c a,b a,b,c", 60, "MON_ELECTIONS mon.c")]
    [InlineData("a,b a,b,c a,b a,b,c a,b a,b,c", 900, "")]
    [InlineData("a,b a,b,c a,c a,b,c b,c a,b,c", 60, "")]
    [InlineData("a,b,c a,b,c a,b,c a,b,c a,b,c", 60, "MON_ELECTIONS monitors")]
    public async Task Recent_elections_are_a_fault_unless_a_rolling_restart_explains_them(string quorums, int age, string expected)
    {
        _cluster.Replies["log last"] = Json(quorums.Split(' ').Select(quorum =>
            new { stamp = Ago(age), message = $"mon.{quorum[0]} is new leader, mons {quorum} in quorum (ranks 0,1)" }));

        Assert.Equal(expected, await RunAsync());
    }

    private Task<string> RunAsync() => _cluster.RunAsync(new MonitorAnalysis());

    private void Probe(bool serving, string outcomes, string? refusal = null)
    {
        var monitors = outcomes.Split(' ').Zip("abc", static (outcome, name) => new { name, outcome });
        _cluster.Documents["mon_probe"] = Json(new { serving, refusal, needed = 2, monitors });
    }
}
