using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class SnapshotTests : IDisposable
{
    private const string Sample = "tests/assets/snapshots/format-1.snapshot";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_module_reads_typed_documents_of_a_real_cluster()
    {
        var ct = TestContext.Current.CancellationToken;
        await using var test = await TestHost.StartAsync<Empty>(setup => setup.Snapshot = Sample);
        var host = test.Module.Host;

        var map = await host.GetAsync<OsdMapDocument>(ct);
        var df = await host.GetAsync<DfDocument>(ct);

        Assert.NotEmpty(map.Pools);
        Assert.Equal(map.Pools.Select(pool => pool.PoolName).Order(), df.Pools.Select(pool => pool.Name).Order());
        Assert.Equal(map.Fsid, host.Identity.Fsid);
        Assert.StartsWith("HEALTH_", (await host.GetAsync<HealthDocument>(ct)).ReadReport().Status, StringComparison.Ordinal);
        Assert.NotNull(await host.GetMetadataAsync("osd", "0", ct));
        Assert.Same(map, await host.GetAsync<OsdMapDocument>(ct));

        test.SetDocument("osd_map", """{"epoch": 999999}""");
        Assert.Equal(999999, (await host.GetAsync<OsdMapDocument>(ct)).Epoch);
    }

    [Theory]
    [InlineData("""{"kind": "other", "format": 1}""", "is not a snapshot")]
    [InlineData("[1", "is not a snapshot")]
    [InlineData("""{"kind": "mgrp-snapshot", "format": 2}""", "has format 2, but this SDK reads format 1")]
    [InlineData("""{"kind": "mgrp-snapshot", "format": 1, "entries": {"osdmap.bin": 5}}""", "osdmap.bin is missing")]
    public async Task An_archive_that_cannot_be_used_is_refused(string description, string message)
    {
        using (var archive = new TarWriter(new GZipStream(File.Create(_file), CompressionLevel.Fastest)))
        {
            var content = new MemoryStream(Encoding.UTF8.GetBytes(description));
            archive.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, "snapshot.json") { DataStream = content });
        }

        Assert.Contains(message, await RefusalAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0.0, 0.0, "is not a snapshot")]
    [InlineData(0.1, 1.0, "is not a snapshot")]
    [InlineData(0.0, 0.5, "is truncated or damaged")]
    [InlineData(0.0, 0.95, "is truncated or damaged")]
    public async Task A_partial_snapshot_is_refused(double from, double to, string message)
    {
        var whole = File.ReadAllBytes(TestFiles.Find(Sample));
        File.WriteAllBytes(_file, whole[(int)(whole.Length * from)..(int)(whole.Length * to)]);

        Assert.Contains(message, await RefusalAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("version https://git-lfs.github.com/spec/v1\n", "is a Git LFS pointer")]
    [InlineData("snapshot.json\0", "has been decompressed")]
    [InlineData("PK\u0003\u0004", "is a zip archive")]
    public async Task A_file_that_is_not_a_snapshot_is_refused_with_its_type(string start, string message)
    {
        File.WriteAllText(_file, start);

        Assert.Contains(message, await RefusalAsync(), StringComparison.Ordinal);
    }

    private async Task<string> RefusalAsync() =>
        (await Assert.ThrowsAsync<InvalidDataException>(() => TestHost.StartAsync<Empty>(setup => setup.Snapshot = _file))).Message;

    private sealed class Empty : MgrModule;
}
