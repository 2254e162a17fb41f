using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Snapshots.Tests.SampleBundle;

namespace MgrPlatform.Snapshots.Tests;

/// <summary>Which files of a bundle are used, and what they add to the report.</summary>
public sealed class BundleTests
{
    private const string Gathered = "must-gather.local.1/image/ceph/must_gather_commands";

    private readonly SampleBundle _bundle = new();

    [Theory]
    [InlineData("16.2", Release.Pacific)]
    [InlineData("20.2", Release.Tentacle)]
    public void Every_value_of_each_PG_and_OSD_is_read_and_can_be_stored(string version, Release release)
    {
        var bundle = new SampleBundle(version);
        var dump = bundle.Json(PgDump)["pg_map"]!;

        var read = Stored(bundle.Read()).PgMap;

        Assert.Equal((12, 3), (read.Pgs.Count, read.Osds.Count));
        Assert.All(read.Pgs, pg => AssertSame(
            dump["pg_stats"]!.AsArray().Single(row => $"{row!["pgid"]}" == $"{pg.Key}"),
            JsonBytes.Text(json => pg.Value.Dump(json, pg.Key, release))));
        Assert.All(dump["osd_stats"]!.AsArray(), osd => AssertSame(osd, JsonBytes.Text(json =>
        {
            json.WriteStartObject();
            json.WriteNumber("osd", (int)osd!["osd"]!);
            read.Osds[(int)osd["osd"]!].DumpMembers(json, release);
            json.WriteEndObject();
        })));
    }

    [Theory]
    [InlineData("deep scrubbing for 12s")]
    [InlineData("queued for deep scrub")]
    [InlineData("no scrub is scheduled")]
    [InlineData("Blocked! locked objects (for 7s)")]
    [InlineData("Reserving. Waiting 9s for OSD.1 (1/2)")]
    [InlineData("user requested deep scrub scheduled @ 2026-01-02T03:04:05.000006+0000")]
    public void A_scrub_schedule_keeps_its_text(string text)
    {
        EditAll("pg_stats", "scrub_schedule", $"\"{text}\"");

        Assert.Equal(text, Stored(_bundle.Read()).PgMap.Pgs.Values.First().DescribeScrub());
    }

    [Fact]
    public void Alerts_purged_snapshots_and_the_usage_by_pool_are_read()
    {
        EditAll("osd_stats", "alerts", """[" osd: 0 BLUEFS_SPILLOVER:spilled over: 1 GiB"]""");
        EditAll("pg_stats", "purged_snaps", """[{"start": "1a", "length": "10"}]""");
        _bundle.Edit(PgDump, static dump =>
        {
            var usage = dump["pg_map"]!["osd_stats"]![0]!["statfs"]!.DeepClone();
            (usage["poolid"], usage["osd"], usage["allocated"]) = (2, 1, 4096);
            dump["pg_map"]!["pool_statfs"] = new JsonArray(usage);
        });

        var read = _bundle.Read().PgMap;

        Assert.Equal("spilled over: 1 GiB", read.Osds[0].Alerts[0]["BLUEFS_SPILLOVER"]);
        Assert.Equal([new SnapInterval(26, 16)], read.Pgs.Values.First().PurgedSnaps);
        Assert.Equal(4096, read.PoolStatfs[(2, 1)].Allocated);
    }

    [Theory]
    [InlineData(Report, PgDump, Options)]
    [InlineData(
        Gathered + "/ceph_report",
        Gathered + "_json_output/ceph_pg_dump_--format_json-pretty",
        Gathered + "_json_output/ceph_config_dump_--format_json-pretty")]
    [InlineData("clyso/cluster_health-report", "clyso/pg_info-dump.json", "clyso/ceph_cluster_info-config_dump.json")]
    [InlineData("42on/health_report.json", "42on/pg_dump.json", "42on/config.json")]
    [InlineData("./Report.JSON", "./ceph-pg-dump.json", "./config dump.txt")]
    public void The_files_of_each_collector_are_found(string report, string pgDump, string options)
    {
        _bundle.Files = new() { [report] = _bundle.Files[Report], [pgDump] = _bundle.Files[PgDump], [options] = _bundle.Files[Options] };

        var snapshot = _bundle.Read();

        Assert.Equal(DataSource.Snapshot with { OldestOsdEpoch = 1 }, DataSource.Of(snapshot));
        Assert.Contains(new SnapshotOption("osd", "", "osd_max_scrubs", "2"), snapshot.Options);
    }

    [Fact]
    public void Separate_dumps_replace_the_report_and_a_missing_one_is_named()
    {
        var whole = _bundle.Read();
        _bundle.Files[Report] = "";
        var dumps = _bundle.Read();
        _bundle.Files.Remove(Folder + "ceph_osd_crush_dump");

        Assert.Equal(whole.Metadata.Keys.Order(), dumps.Metadata.Keys.Order());
        Assert.Equal((whole.OsdMap.Epoch, whole.MonMap.Fsid), (dumps.OsdMap.Epoch, dumps.MonMap.Fsid));
        Assert.Contains("OSD_DOWN", dumps.Health, StringComparison.Ordinal);
        AssertNoted(dumps, "ceph_report is empty");
        Assert.Contains("'ceph osd crush dump -f json' (no file has it)", Refusal(_bundle.Pack("tar")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("Error EACCES: access denied\n[]", "is the output of a failed command (Error EACCES)")]
    [InlineData("[]\nError EIO: planted-secret", "is unusable, because the command failed (Error EIO)")]
    [InlineData("[{\"section\": ", "is unusable, because it is truncated")]
    [InlineData("[]\n[]", "is unusable, because it has the output of several commands")]
    [InlineData("1 },\n {}\n]", "is unusable, because its beginning was cut off")]
    [InlineData("{\"key\": \"planted-secret\"}", "is unusable, because its JSON is not a list")]
    public void Unusable_output_counts_as_missing_and_not_as_empty(string output, string problem)
    {
        _bundle.Files[Options] = output;

        var snapshot = _bundle.Read();

        Assert.Equal("none", DataSource.Of(Stored(snapshot)).Options);
        AssertNoted(snapshot, $"{Options} {problem}. Collect it with 'ceph config dump -f json > config_dump.json'.");
    }

    [Fact]
    public void A_PG_dump_that_sos_cut_off_is_replaced_by_estimates_and_the_options_stay()
    {
        _bundle.Files.Remove(PgDump, out var dump);
        _bundle.Files[PgDump.Replace("sos_commands", "sos_strings", StringComparison.Ordinal) + ".tailed"] = dump![5000..];

        var snapshot = _bundle.Read();

        Assert.Equal(DataSource.Report with { Options = "some" }, DataSource.Of(Stored(snapshot)));
        AssertNoted(snapshot, "was cut off by the size limit of sos");
    }

    [Theory]
    [InlineData("osd_stats", "up_from", "999", "3 of its 3 OSDs do not match")]
    [InlineData("pg_stats", "acting", "[2]", "12 PGs do not match")]
    public void A_PG_dump_of_another_cluster_is_not_used_and_neither_are_its_neighbors(string list, string key, string value, string note)
    {
        EditAll(list, key, value);

        var snapshot = _bundle.Read();

        Assert.Equal((true, false, null), (snapshot.IsFromReport, snapshot.HasOptions, snapshot.MgrMapJson));
        AssertNoted(snapshot, note);
    }

    [Theory]
    [InlineData(5, true, "300 s apart")]
    [InlineData(5, true, "may have the wrong state: 1.")]
    [InlineData(120, false, "2 h apart")]
    [InlineData(-120, false, "2 h apart")]
    public void A_PG_dump_of_another_moment_is_pointed_out(int minutes, bool isUsed, string note)
    {
        var time = _bundle.Read().Created.AddMinutes(minutes);
        _bundle.Edit(PgDump, dump => dump["pg_map"]!["stamp"] = time);
        _bundle.Edit(PgDump, static dump => dump["pg_map"]!["pg_stats"]![0]!["acting"] = new JsonArray(2));

        var snapshot = _bundle.Read();

        Assert.Equal(isUsed, !snapshot.IsFromReport);
        AssertNoted(snapshot, note);
    }

    [Fact]
    public void Two_clusters_are_refused()
    {
        _bundle.Files["other/report.json"] = new SampleBundle("16.2").Files[Report];

        Assert.StartsWith("bundle has files of several clusters", Refusal(_bundle.Pack("tar")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Report)]
    [InlineData("monday/report.json")]
    public void An_older_healthy_report_does_not_hide_newer_dumps(string path)
    {
        var epoch = _bundle.Read().OsdMap.Epoch;
        _bundle.Files.Remove(Report, out var text);
        _bundle.Files[path] = text!;
        _bundle.Edit(path, report =>
        {
            report["osdmap"]!["epoch"] = epoch - 1;
            report["osdmap"]!["osds"]!.AsArray().ToList().ForEach(static osd => osd!["up"] = 1);
        });

        Assert.Equal(epoch, _bundle.Read().OsdMap.Epoch);
    }

    [Fact]
    public void Of_two_collections_only_the_newer_one_is_used()
    {
        _bundle.Files["tuesday/report.json"] = _bundle.Files[Report];
        _bundle.Edit("tuesday/report.json", static report => report["osdmap"]!["epoch"] = 500);

        var snapshot = _bundle.Read();

        Assert.Equal((500u, "Files used: report.json."), (snapshot.OsdMap.Epoch, snapshot.Omissions[0]));
        AssertNoted(snapshot, "Only tuesday/report.json");
    }

    [Fact]
    public void Secrets_and_logs_are_left_out_with_a_note()
    {
        const string secret = "planted-secret";
        _bundle.Edit(Folder + "ceph_mgr_dump", static map => map["services"]!["dashboard"] = secret);
        _bundle.Edit(Folder + "ceph_mgr_metadata", static managers => managers[0]!["token"] = secret);

        var read = _bundle.Read();

        object?[] visible = [read.MgrMapJson, .. read.Options, .. read.Omissions, .. read.Metadata.Values.SelectMany(static all => all)];
        Assert.Contains(secret, _bundle.Files[Options], StringComparison.Ordinal);
        Assert.DoesNotContain(secret, string.Concat(visible), StringComparison.Ordinal);
        Assert.NotNull(read.MgrMapJson);
        AssertNoted(read, "rgw_keystone_admin_password");
        AssertNoted(read, "recent changes and crashes are unknown");
    }

    private static ClusterSnapshot Stored(ClusterSnapshot snapshot)
    {
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, snapshot, []);
        return Read(file.ToArray());
    }

    private static void AssertSame(JsonNode? expected, string actual) =>
        Assert.Equal(JsonValues.Of(expected!.DeepClone()), JsonValues.Of(JsonNode.Parse(actual)));

    private static void AssertNoted(ClusterSnapshot snapshot, string text) =>
        Assert.True(snapshot.Omissions.Any(line => line.Contains(text, StringComparison.Ordinal)), string.Join('\n', snapshot.Omissions));

    private void EditAll(string list, string key, string json) => _bundle.Edit(PgDump, dump =>
    {
        foreach (var item in dump["pg_map"]![list]!.AsArray())
        {
            item![key] = JsonNode.Parse(json);
        }
    });
}
