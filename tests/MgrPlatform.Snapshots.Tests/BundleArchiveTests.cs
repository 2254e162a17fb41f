using System.Diagnostics;
using System.Text;
using static MgrPlatform.Snapshots.Tests.SampleBundle;

namespace MgrPlatform.Snapshots.Tests;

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

    [Theory]
    [InlineData("tar --format=posix --owner=4294967294 --numeric-owner -czf packed sosreport")]
    [InlineData("tar --format=gnu --owner=4294967294 --numeric-owner -cf packed sosreport")]
    [InlineData("tar --format=ustar -cf packed ./sosreport")]
    [InlineData("for at in $(seq 40); do truncate -s +64K holes; echo >> holes; done; tar --sparse -cf packed holes sosreport")]
    [InlineData("truncate -s 1M holes; tar --format=posix --sparse -cf packed holes sosreport")]
    [InlineData("touch \"sosreport/$(seq 50)\"; tar --format=posix -cf packed sosreport")]
    [InlineData("tar -b 4096 -czf packed sosreport")]
    [InlineData("tar -c sosreport | split -b 50000 --filter='xz -0; head -c 8 /dev/zero' > packed")]
    [InlineData(@"{ tar -c sosreport; printf '\246\114\62\56\326\24\256\333 index of pixz'; } | xz -0 > packed")]
    public async Task An_intact_archive_of_another_program_is_read(string command)
    {
        Unpack();

        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", command]) { WorkingDirectory = _folder.FullName })!;
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, shell.ExitCode);
        Assert.Equal(Save(_bundle.Read()), Save(SnapshotReader.Read(InFolder("packed"))));
    }

    [Fact]
    public void Joined_archives_are_unsupported_and_not_damaged()
    {
        var refusal = Refusal([.. _bundle.Pack("tar"), .. _bundle.Pack("tar")]);

        Assert.EndsWith("(it has data after its end marker); unpack it, and pass the folder", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("16.2", true)]
    [InlineData("16.2", false)]
    [InlineData("20.2", true)]
    [InlineData("20.2", false)]
    public void Dumps_are_recognized_under_any_name(string release, bool hasReport)
    {
        var bundle = new SampleBundle(release);
        bundle.Files = bundle.Files
            .Where(file => file.Key.Contains("_dump", StringComparison.Ordinal) || (hasReport && file.Key == Report))
            .ToDictionary();
        var named = bundle.Read();

        bundle.Files = bundle.Files.Values.Index().ToDictionary(static file => $"prod ({file.Index}).log", static file => file.Item);
        var renamed = Read(bundle.Pack("zip"));

        Assert.Equal(named.Omissions.Skip(1), renamed.Omissions.Skip(1));
        Assert.Equal(Save(named), Save(renamed with { Omissions = named.Omissions }));
    }

    [Theory]
    [InlineData(true, "report (1).json")]
    [InlineData(false, "report.json")]
    public void A_newer_report_with_another_name_is_used_only_for_the_same_cluster(bool isSameCluster, string used)
    {
        var other = isSameCluster ? _bundle : new SampleBundle("16.2");
        _bundle.Files = new() { ["report.json"] = _bundle.Files[Report], ["report (1).json"] = other.Files[Report] };
        _bundle.Edit("report (1).json", static report => report["osdmap"]!["epoch"] = 9999);

        Assert.Equal($"Files used: {used}.", _bundle.Read().Omissions[0]);
    }

    [Fact]
    public void A_stray_PG_dump_with_another_name_does_not_discredit_the_named_files()
    {
        _bundle.Files = new() { ["report.json"] = _bundle.Files[Report], [Path.GetFileName(Options)] = _bundle.Files[Options] };
        var options = _bundle.Read().Options;

        _bundle.Files["old.log"] = new SampleBundle("16.2").Files[PgDump];
        var mixed = _bundle.Read();

        Assert.NotEmpty(options);
        Assert.Contains("old.log", string.Concat(mixed.Omissions), StringComparison.Ordinal);
        Assert.Equal(options, mixed.Options);
    }

    [Fact]
    public void A_list_with_millions_of_items_is_not_converted()
    {
        _bundle.Files[Options] = $"[{string.Join(',', Enumerable.Repeat("{}", 2_100_000))}]";

        Assert.Contains("it has over 2097152 items", string.Concat(_bundle.Read().Omissions), StringComparison.Ordinal);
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
