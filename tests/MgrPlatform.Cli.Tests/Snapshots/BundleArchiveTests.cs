using System.Text;
using MgrPlatform.Snapshots;
using static MgrPlatform.Cli.Tests.Snapshots.SampleBundle;

namespace MgrPlatform.Cli.Tests.Snapshots;

/// <summary>The forms in which a bundle arrives, and input that is no bundle.</summary>
public sealed class BundleArchiveTests : IDisposable
{
    private readonly SampleBundle _bundle = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-bundle-");

    public static TheoryData<string> Formats => ["tar", "tar.gz", "tar.xz", "zip"];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Formats))]
    public void An_archive_gives_the_same_cluster_as_its_folder(string format)
    {
        Unpack();

        Assert.Equal(Save(SnapshotReader.Read(_folder.FullName)), Save(Read(_bundle.Pack(format))));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void A_truncated_archive_is_refused(string format)
    {
        var archive = _bundle.Pack(format);

        Assert.All(
            Enumerable.Range(1, 19),
            part => Assert.Contains("truncated", Refusal(archive[..(archive.Length * part / 20)]), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("tar.gz")]
    [InlineData("tar.xz")]
    [InlineData("zip")]
    public void A_changed_byte_never_changes_the_result_silently(string format)
    {
        var archive = _bundle.Pack(format);
        var intact = Read(archive);
        for (var at = 7; at < archive.Length; at += at < 40 ? 1 : archive.Length / 60)
        {
            var damaged = archive.ToArray();
            damaged[at] ^= 0x10;
            try
            {
                var read = Read(damaged);
                Assert.True(!read.Omissions.SequenceEqual(intact.Omissions) || Save(read).SequenceEqual(Save(intact)), $"byte {at}");
            }
            catch (SnapshotException error)
            {
                Assert.StartsWith("bundle ", error.Message, StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public void The_checksum_of_an_xz_block_is_verified()
    {
        const int indexAndFooter = 24;
        var archive = _bundle.Pack("tar.xz");
        archive[^(indexAndFooter + 1)] ^= 1;

        Assert.Contains("is damaged", Refusal(archive), StringComparison.Ordinal);
    }

    [Fact]
    public void An_oversized_archive_is_refused_by_its_header()
    {
        _bundle.Files = new() { ["core"] = "" };
        var header = _bundle.Pack("tar")[..512];
        "77777777777"u8.CopyTo(header.AsSpan(124));
        "        "u8.CopyTo(header.AsSpan(148));
        Encoding.ASCII.GetBytes(Convert.ToString(header.Sum(static value => value), 8).PadLeft(6, '0') + '\0').CopyTo(header, 148);

        Assert.StartsWith("bundle is too large: it unpacks to more than 8192 MiB", Refusal(header), StringComparison.Ordinal);
    }

    [Fact]
    public void An_oversized_dump_and_a_link_are_not_read()
    {
        Unpack();
        using (var sparse = File.OpenWrite(InFolder(PgDump)))
        {
            sparse.SetLength(513 * SnapshotFormat.Mebibyte);
        }

        File.Move(InFolder(Options), InFolder("elsewhere"));
        File.CreateSymbolicLink(InFolder(Options), InFolder("elsewhere"));

        var snapshot = SnapshotReader.Read(_folder.FullName);

        Assert.False(snapshot.HasOptions);
        Assert.Contains($"{PgDump} exceeds the limit of 512 MiB", string.Concat(snapshot.Omissions), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$ ceph -s\n  cluster:\n    id: 1\n    health: HEALTH_WARN\n", "looks like the output of 'ceph status'")]
    [InlineData("HEALTH_WARN 1 osds down\n[WRN] OSD_DOWN: 1 osds down\n", "looks like the output of 'ceph health'")]
    [InlineData("ID  CLASS  WEIGHT  TYPE NAME  STATUS  REWEIGHT  PRI-AFF\n", "looks like the output of 'ceph osd tree'")]
    [InlineData("""{"osd_dump": {}, "crush_map": {}}""", "looks like the output of 'ceph insights'")]
    [InlineData("""{"osds": [], "pools": []}""", "looks like the output of 'ceph osd dump'")]
    [InlineData("\0\0\u0001\0\b", "looks like a binary CRUSH map")]
    [InlineData("[global]\nfsid = 1\n", "is not a snapshot, a support bundle or")]
    public void Input_that_cannot_suffice_is_named_with_the_command_for_a_usable_file(string text, string kind)
    {
        var refusal = Refusal(Encoding.UTF8.GetBytes(text));

        Assert.StartsWith($"bundle {kind}", refusal, StringComparison.Ordinal);
        Assert.Contains("'ceph report > report.json'", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sosreport/etc/hosts", "use the bundle of a monitor's host")]
    [InlineData("sos-collector/sosreport-a.tar.xz", "it contains sos-collector/sosreport-a.tar.xz")]
    [InlineData(Report, "ceph_report is the output of a failed command ([errno 13])")]
    public void A_bundle_without_maps_is_refused_with_the_cause(string file, string cause)
    {
        _bundle.Files = new() { [file] = "[errno 13] RADOS permission denied" };

        Assert.Contains(cause, Refusal(_bundle.Pack("tar")), StringComparison.Ordinal);
    }

    private static byte[] Save(ClusterSnapshot snapshot)
    {
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, snapshot, []);
        return file.ToArray();
    }

    private string InFolder(string file) => System.IO.Path.Combine(_folder.FullName, file);

    private void Unpack()
    {
        foreach (var (name, text) in _bundle.Files)
        {
            Directory.GetParent(InFolder(name))!.Create();
            File.WriteAllText(InFolder(name), text);
        }
    }
}
