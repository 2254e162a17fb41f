using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Snapshots.Tests;

public sealed class SnapshotFileTests
{
    private static readonly byte[] Sample = File.ReadAllBytes(SampleSnapshot.Path);

    [Fact]
    public void The_stored_sample_of_format_1_opens_whole()
    {
        var snapshot = SnapshotReader.Read(SampleSnapshot.Path);

        Assert.Equal(("20.2.4", true), (snapshot.CephVersion, snapshot.IsAnonymized));
        Assert.Equal([7], Enumerable.Range(0, 8).Where(osd => !snapshot.OsdMap.IsUp(osd)));
        Assert.Equal([32u, 8u, 16u, 4u, 4u], snapshot.OsdMap.Client.Pools.Values.Select(static pool => pool.PgCount));
        Assert.Equal((64, 8), (snapshot.PgMap.Pgs.Count, snapshot.PgMap.Osds.Count));
        Assert.Equal(0, EpochMatch.Of(snapshot.OsdMap, snapshot.PgMap).LaggingPgs);
        Assert.Equal("fs-1", Assert.Single(snapshot.FsMap.Filesystems).MdsMap.FsName);
        Assert.Equal(["mon-1"], snapshot.MonMap.Ranks);
        Assert.Equal("memstore", snapshot.Metadata["osd.0"]["osd_objectstore"]);
        Assert.Contains(new SnapshotOption("osd", "class:class-1", "osd_max_scrubs", "2"), snapshot.Options);
        Assert.Contains("balancer", snapshot.Modules);
        Assert.Contains("OSD_DOWN", snapshot.Health, StringComparison.Ordinal);
        Assert.Equal(2, snapshot.Omissions.Count);
    }

    [Fact]
    public void Writing_what_was_read_gives_the_same_entries()
    {
        var sample = UnpackedSnapshot.Read(Sample);
        var documents = sample.Entries.Where(static entry => entry.Key.StartsWith("documents/", StringComparison.Ordinal))
            .Select(static entry => KeyValuePair.Create(Path.GetFileNameWithoutExtension(entry.Key), (ReadOnlyMemory<byte>)entry.Value));
        using var file = new MemoryStream();

        SnapshotWriter.Write(file, Read(Sample), documents);

        var written = UnpackedSnapshot.Read(file.ToArray());
        Assert.Equal(sample.Entries.Keys, written.Entries.Keys);
        Assert.All(sample.Entries, entry => Assert.True(entry.Value.SequenceEqual(written.Entries[entry.Key]), entry.Key));
        Assert.True(OsdMap.HasValidCrc(written.Entries["osdmap.bin"]));
    }

    [Fact]
    public void A_file_that_was_packed_again_with_a_byte_order_mark_an_unknown_key_and_an_unknown_entry_opens()
    {
        var file = Edit(static manifest =>
        {
            manifest["comment"] = "for the bug report";
            manifest["entries"]!["notes.txt"] = 1;
        });
        file.Entries["notes.txt"] = [0];
        var manifest = Encoding.UTF8.GetString(file.Entries["snapshot.json"]).ReplaceLineEndings("\r\n");
        file.Entries["snapshot.json"] = Encoding.UTF8.GetBytes($"\uFEFF{manifest}");

        Assert.Equal(Read(Sample).OsdMap.Crc, Read(file.Pack()).OsdMap.Crc);
    }

    [Fact]
    public void A_file_that_is_cut_anywhere_is_refused_as_truncated()
    {
        var lengths = Enumerable.Range(1, 30).Select(static part => Sample.Length * part / 31)
            .Concat(Enumerable.Range(Sample.Length - 12, 12)).Concat([2, 3, 10, 11, 100, 300]);

        Assert.All(lengths, static length => Assert.Contains("is truncated", Refusal(Sample[..length]), StringComparison.Ordinal));
    }

    [Fact]
    public void A_changed_byte_is_noticed_also_in_the_documents()
    {
        var random = new Random(44);
        for (var round = 0; round < 40; round++)
        {
            var file = Sample.ToArray();
            file[random.Next(10, file.Length)] ^= 0xff; // The gzip header has no checksum.

            Assert.StartsWith("prod.snapshot ", Refusal(file), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("PK\x03\x04", "is damaged or truncated: it cannot be unpacked; copy it again in binary mode")]
    [InlineData("version https://git-lfs.github.com/spec/v1\n", "is a Git LFS pointer; run 'git lfs pull'")]
    public void A_foreign_file_is_refused_with_its_kind(string content, string reason) =>
        Assert.Equal($"prod.snapshot {reason}", Refusal(Encoding.UTF8.GetBytes(content)));

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    public void A_compressed_text_is_not_mistaken_for_a_damaged_snapshot(int lines)
    {
        using var file = new MemoryStream();
        using (var text = new StreamWriter(new GZipStream(file, CompressionLevel.Fastest)))
        {
            text.Write(string.Concat(Enumerable.Repeat("a line of a log\n", lines)));
        }

        Assert.EndsWith("it is not a tar archive", Refusal(file.ToArray()), StringComparison.Ordinal);
    }

    [Fact]
    public void Another_archive_and_a_decompressed_snapshot_are_refused_with_the_cause()
    {
        var other = new UnpackedSnapshot { Entries = { ["plugin.json"] = [], ["snapshot.json"] = [] } };
        using var decompressed = new MemoryStream();
        using (var gzip = new GZipStream(new MemoryStream(Sample), CompressionMode.Decompress))
        {
            gzip.CopyTo(decompressed);
        }

        Assert.EndsWith("whose first entry is snapshot.json", Refusal(other.Pack()), StringComparison.Ordinal);
        Assert.EndsWith("has been decompressed; compress it again with gzip", Refusal(decompressed.ToArray()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("format", "2", "has snapshot format 2, but this mgrp reads only format 1; upgrade mgrp")]
    [InlineData("format", "\"1\"", "has no valid format number")]
    [InlineData("kind", "\"mgrp-backup\"", "is not a snapshot")]
    [InlineData("omissions", "null", "snapshot.json is invalid")]
    [InlineData("entries", """{"pgmap.bin": 9000000000}""", "is too large: pgmap.bin has 9000000000 bytes, and the limit is 512 MiB")]
    [InlineData("entries", """{"documents/df.json": 300000000}""", "the limit is 256 MiB")]
    [InlineData("entries", """{"a":5e8}""", "snapshot.json is invalid")]
    [InlineData("entries", """{"a":500000000,"b":500000000,"c":500000000,"d":500000000,"e":500000000}""", "the limit is 2048 MiB")]
    [InlineData("entries", """{"osdmap.bin": 1}""", "osdmap.bin does not match the list in snapshot.json")]
    public void A_manifest_that_is_newer_oversized_or_wrong_is_refused(string key, string value, string reason) =>
        Assert.Contains(reason, Refusal(Edit(manifest => manifest[key] = JsonNode.Parse(value)).Pack()), StringComparison.Ordinal);

    [Theory]
    [InlineData("osdmap.bin", "garbage", "osdmap.bin is invalid")]
    [InlineData("options.json", "[null]", "is null")]
    [InlineData("options.json", """[{"name": "a"}]""", "options.json is invalid")]
    [InlineData("metadata.json", """{"osd.0": {"hostname": null}}""", "is null")]
    public void An_entry_that_cannot_be_decoded_is_named(string entry, string content, string reason)
    {
        var file = Edit(manifest => manifest["entries"]![entry] = content.Length);
        file.Entries[entry] = Encoding.UTF8.GetBytes(content);

        Assert.Contains(reason, Refusal(file.Pack()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_entry_is_named()
    {
        var file = UnpackedSnapshot.Read(Sample);
        file.Entries.Remove("documents/df.json");

        Assert.Equal("prod.snapshot is incomplete: it lacks documents/df.json", Refusal(file.Pack()));
    }

    [Fact]
    public void Statistics_of_a_pool_that_the_map_lacks_are_refused_and_matching_the_epoch_removes_them()
    {
        var snapshot = Read(Sample);
        var pools = snapshot.OsdMap.Client.Pools.Where(static pool => pool.Key != 1).ToDictionary();
        var later = snapshot.OsdMap with { Client = snapshot.OsdMap.Client with { Pools = pools } };
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, snapshot with { OsdMap = later }, []);

        Assert.EndsWith("PG 1.0 has statistics, but is not in the OSD map", Refusal(file.ToArray()), StringComparison.Ordinal);
        Assert.Null(SnapshotCheck.FindProblem(snapshot with { OsdMap = later, PgMap = EpochMatch.Of(later, snapshot.PgMap).PgMap }));
    }

    [Fact]
    public void PGs_that_a_later_map_has_moved_count_as_lagging()
    {
        var snapshot = Read(Sample);
        var states = snapshot.OsdMap.Client.OsdStates.ToArray();
        states[0] &= ~(uint)OsdState.Up;
        var later = snapshot.OsdMap with { Client = snapshot.OsdMap.Client with { OsdStates = states } };

        var lagging = EpochMatch.Of(later, snapshot.PgMap).LaggingPgs;

        // A PG whose only OSD is down cannot report.
        Assert.Equal(snapshot.PgMap.Pgs.Values.Count(static pg => pg.Acting.Contains(0) && pg.Acting.Count > 1), lagging);
        Assert.NotEqual(0, lagging);
    }

    private static UnpackedSnapshot Edit(Action<JsonNode> change)
    {
        var file = UnpackedSnapshot.Read(Sample);
        var manifest = JsonNode.Parse(file.Entries["snapshot.json"])!;
        change(manifest);
        file.Entries["snapshot.json"] = Encoding.UTF8.GetBytes(manifest.ToString());
        return file;
    }

    private static ClusterSnapshot Read(byte[] file) => SnapshotReader.Read(new MemoryStream(file), "prod.snapshot");

    private static string Refusal(byte[] file) => Assert.Throws<SnapshotException>(() => Read(file)).Message;
}
