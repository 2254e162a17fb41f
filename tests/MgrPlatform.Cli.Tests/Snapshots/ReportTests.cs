using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Commands;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Tests.Snapshots;

/// <summary>The stored output of <c>ceph report</c>, which tests/assets/snapshots/README.md describes.</summary>
public sealed class ReportTests
{
    private static readonly string SamplePath = RepositoryFolder.File("tests/assets/snapshots/report.json.gz");
    private static readonly string Sample = ReadSample();

    private readonly JsonNode _report = JsonNode.Parse(Sample)!;

    [Fact]
    public void A_report_from_an_unknown_release_loads_with_a_warning()
    {
        _report["osdmap"]!["require_osd_release"] = "vampire";
        _report["monmap"]!["min_mon_release"] = 22;

        var snapshot = Read(_report.ToString());

        Assert.Equal(ReleaseTraits.NewestKnown, snapshot.OsdMap.Daemons.RequireOsdRelease);
        Assert.Contains("does not know the release 'vampire'", snapshot.Omissions[0], StringComparison.Ordinal);
    }

    [Fact]
    public void The_maps_and_totals_are_those_of_the_report()
    {
        var snapshot = SnapshotReader.Read(SamplePath);

        AssertSame(_report["osdmap"], Dump(snapshot.OsdMap.Dump));
        AssertSame(_report["crushmap"], Dump(snapshot.OsdMap.Client.Crush!.Dump));
        AssertSame(_report["fsmap"], Dump(snapshot.FsMap.Dump));
        AssertSame(_report["monmap"], Dump((json, release) => snapshot.MonMap.Dump(json, release)));
        Assert.Equal("memstore", snapshot.Metadata["osd.0"]["osd_objectstore"]);
        var bytes = snapshot.PgMap.Pgs.Values.Sum(static pg => pg.Stats[ObjectStat.Bytes]);
        Assert.Equal((long)_report["pool_sum"]!["stat_sum"]!["num_bytes"]!, bytes);
        Assert.Equal((double)_report["osd_sum"]!["kb_used"]!, snapshot.PgMap.Osds.Values.Sum(static osd => osd.KbUsed), tolerance: 8);
        AssertStatesAsReported(snapshot);
        Assert.Equal(2, snapshot.Omissions.Count); // Sizes and options, but no difference from num_pg_by_osd.
    }

    [Theory]
    [InlineData("blocklist", "10.0.0.1:0/0")]
    [InlineData("range_blocklist", "cidr:[fd00::]:0/64")]
    public void A_fence_is_kept_unless_its_address_is_redacted(string list, string address)
    {
        const string Until = "2030-01-01T00:00:00.000000+0000";
        _report["osdmap"]![list] = new JsonObject { [address] = Until, ["x.x.x.x:0/0"] = Until };
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, Read(_report.ToString()), []);

        AssertSame(new JsonObject { [address] = Until }, Dump(Read(file.ToArray()).OsdMap.Dump)![list]!.DeepClone());
    }

    [Fact]
    public void A_module_can_tell_that_sizes_are_estimated_also_after_the_replica_has_stored_the_report()
    {
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, Read(Sample), []);

        var content = SnapshotContent.Of(new CapturedCluster(Read(file.ToArray()), new MgrMap(), null), anonymize: false);

        Assert.Equal(
            """{"kind":"report","replica":false,"sizes_estimated":true,"known_options":"none"}""",
            Encoding.UTF8.GetString(content.Documents["data_source"].Span));
    }

    [Theory]
    [InlineData("report 123\n", "", "utf-8")]
    [InlineData("report 123", "", "utf-8")]
    [InlineData("report 123\n\uFEFF", "", "utf-8")]
    [InlineData("", "report 123\n", "utf-8")]
    [InlineData("\uFEFF# cephadm shell -- ceph report\nInferring fsid\n", "\n[root@a ~]# ", "utf-8")]
    [InlineData("\uFEFFreport 123\n", "", "utf-16")]
    [InlineData("\uFEFF", "", "utf-16BE")]
    [InlineData("f\u00fcr Support\n", "", "latin1")]
    public void A_report_opens_despite_surrounding_text_CRLF_or_another_encoding(string before, string after, string encoding)
    {
        _report["version"] = "inf \"} nan";
        var text = before + """{"scores": [inf, -inf, nan, -nan, NaN, null, false],""" + _report.ToString()[1..] + after;

        var snapshot = Read(Encoding.GetEncoding(encoding).GetBytes(text.ReplaceLineEndings("\r\n")));

        Assert.Equal("inf \"} nan", snapshot.CephVersion);
        AssertStatesAsReported(snapshot);
    }

    [Theory]
    [InlineData("latin1", "its JSON is not UTF-8")]
    [InlineData("utf-16", "its JSON is not UTF-8")]
    [InlineData("utf-16BE", "'ceph report' in UTF-8")]
    public void A_report_in_another_encoding_without_a_byte_order_mark_is_refused(string encoding, string expected)
    {
        var file = Encoding.GetEncoding(encoding).GetBytes("""{"city": "Zürich",""" + _report.ToString()[1..]);

        Assert.Contains(expected, Assert.Throws<SnapshotException>(() => Read(file)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("args")]
    [InlineData("heavy")]
    [InlineData("legacy")]
    [InlineData("list")]
    [InlineData("mixed")]
    [InlineData("msr")]
    [InlineData("straw")]
    [InlineData("tree")]
    [InlineData("uniform")]
    [InlineData("vary")]
    public void The_tables_that_the_JSON_lacks_are_those_that_crushtool_computed(string name)
    {
        var bytes = File.ReadAllBytes(RepositoryFolder.File($"tests/assets/vectors/crush/{name}.bin"));
        var expected = new WireReader(bytes.AsSpan()).Read<CrushMap>();
        _report["crushmap"] = Dump(expected.Dump);
        _report["osdmap"]!["pools"] = new JsonArray();

        var actual = Read(_report.ToString()).OsdMap.Client.Crush!;

        AssertSame(_report["crushmap"], Dump(actual.Dump));
        Assert.Equal(Tables(expected), Tables(actual));

        static IEnumerable<uint> Tables(CrushMap map) => map.Buckets.OfType<CrushBucket>().SelectMany(b => b.Weights.Concat(b.Derived));
    }

    [Fact]
    public void Inactive_and_damaged_PGs_are_kept_whether_or_not_the_health_names_them()
    {
        var states = _report["num_pg_by_state"]!.AsArray();
        string[] added = ["unknown", "incomplete", "down", "stale+active+clean", "active+clean+inconsistent"];
        Array.ForEach(added, state => states.Add(new JsonObject { ["state"] = state, ["num"] = 1 }));
        _report["health"]!["checks"]!["PG_AVAILABILITY"] = JsonNode.Parse("""
            {"detail": [{"message": "pg 1.1f is stuck inactive for 5m, current state unknown, last acting []"},
                        {"message": "pg 1.3 is incomplete, acting [1,2] (reducing pool a min_size from 2 may help)"}]}
            """);

        var snapshot = Read(_report.ToString());

        var pgs = snapshot.PgMap.Pgs;
        Assert.All(added, state => Assert.Single(pgs.Values, pg => pg.State.ToName() == state));
        Assert.Equal((PgState.Unknown, PgState.Incomplete), (pgs[new PgId(1, 0x1f)].State, pgs[new PgId(1, 3)].State));
        Assert.StartsWith("The report does not name 3 ", snapshot.Omissions[2], StringComparison.Ordinal);
    }

    [Fact]
    public void An_OSD_that_the_map_calls_nearfull_is_not_estimated_below_that()
    {
        _report["osdmap"]!["osds"]![0]!["state"] = new JsonArray("exists", "nearfull", "up");

        var snapshot = Read(_report.ToString());

        Assert.InRange(snapshot.PgMap.Osds[0].Statfs.UsedRawRatio, snapshot.OsdMap.Daemons.NearFullRatio, 1);
    }

    [Fact]
    public void A_placement_that_contradicts_the_reports_counts_is_pointed_out()
    {
        _report["osdmap"]!["osds"]![0]!["weight"] = 0.1;

        Assert.Contains("differ from the computed placement", Read(_report.ToString()).Omissions[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"crushmap\"", "\"other\"", "is JSON, but not the output of 'ceph report'")]
    [InlineData("\"pool_stats\"", "\"other\"", ".pool_stats is missing")]
    [InlineData("\"pg_num\": 32", "\"pg_num\": 4000000000", ".osdmap.pools[0].pg_num must be a number from 1 to 1048576")]
    [InlineData("\"pg_num\": 4,", "\"pg_num\": 1000000,", "PGs, and the limit is 1048576")]
    [InlineData("\"max_osd\": 8", "\"max_osd\": 2000000000", ".osdmap.max_osd must be a number from 0 to 100000")]
    [InlineData("\"weight\": 1,", "\"weight\": nan,", ".osdmap.osds[0].weight must be a number")]
    [InlineData("\"osd\": 1,", "\"osd\": 0,", ".osdmap.osds lists 0 twice")]
    [InlineData("\"version\":", "\"version\"", "has invalid JSON in line 3")]
    public void A_wrong_value_is_named(string old, string replacement, string reason) =>
        AssertRefused(Encoding.UTF8.GetBytes(Sample.Replace(old, replacement, StringComparison.Ordinal)), reason);

    [Fact]
    public void A_truncated_repeated_or_oversized_report_is_refused()
    {
        var (plain, packed) = (Encoding.UTF8.GetBytes(Sample), File.ReadAllBytes(SamplePath));
        for (var part = 1; part < 10; part++)
        {
            AssertRefused(plain[..(plain.Length * part / 10)], "is truncated");
            AssertRefused(packed[..(packed.Length * part / 10)], "is truncated");
        }

        AssertRefused([.. plain, .. plain], "more than one report");
        AssertRefused([.. "report 123\n"u8], "but no JSON");
        using var sparse = File.Create(Path.GetTempFileName(), 1, FileOptions.DeleteOnClose);
        sparse.Write(plain);
        sparse.SetLength(SnapshotFormat.MaxReportBytes + 1);
        sparse.Position = 0;
        var error = Assert.Throws<SnapshotException>(() => SnapshotReader.Read(sparse, "a"));
        Assert.Equal("a is too large: the limit for a report is 256 MiB", error.Message);
    }

    private static string ReadSample()
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(SamplePath), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }

    private static JsonNode? Dump(Action<Utf8JsonWriter, Release> dump) =>
        JsonNode.Parse(JsonBytes.Text(json => dump(json, Release.Pacific)));

    private static void AssertSame(JsonNode? expected, JsonNode? actual) =>
        Assert.Equal(JsonValues.Of(expected!.DeepClone()), JsonValues.Of(actual));

    private static void AssertRefused(byte[] file, string reason) =>
        Assert.Contains(reason, Assert.Throws<SnapshotException>(() => Read(file)).Message, StringComparison.Ordinal);

    private static ClusterSnapshot Read(string text) => Read(Encoding.UTF8.GetBytes(text));

    private static ClusterSnapshot Read(byte[] file) => SnapshotReader.Read(new MemoryStream(file), "report.json");

    private void AssertStatesAsReported(ClusterSnapshot snapshot) => Assert.Equal(
        _report["num_pg_by_state"]!.AsArray().ToDictionary(static row => (string)row!["state"]!, static row => (int)row!["num"]!),
        snapshot.PgMap.Pgs.Values.CountBy(static pg => pg.State.ToName()).ToDictionary());
}
