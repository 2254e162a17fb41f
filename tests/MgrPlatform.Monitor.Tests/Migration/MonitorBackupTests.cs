using System.Formats.Tar;
using System.IO.Compression;
using MgrPlatform.Monitor.Migration;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Migration;

public sealed class MonitorBackupTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-backup-");
    private readonly MonitorBackup _backups = new(CephSample.Silent, TimeProvider.System);

    private string Archive => Path.Combine(_folder.FullName, "backup.tar.gz");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_restored_monitor_has_the_data_and_skips_the_global_ids_that_may_be_in_use(int format)
    {
        var original = Sample("original", format);
        var before = File.ReadAllBytes(original.Store);
        _backups.Create(original, Archive);
        _backups.Restore(Archive, Folder("restored"), "a");

        Assert.Equal(before, File.ReadAllBytes(original.Store));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Archive));
        using var old = SqliteMonitorStore.Open(original.Store);
        using var restored = SqliteMonitorStore.Open(Folder("restored").Store);
        Assert.InRange(restored.GetNumber("auth", "max_global_id"), old.GetNumber("auth", "max_global_id") + 1_000_000_000, ulong.MaxValue);
        Assert.Equal("hello", CephSample.Start(restored).Connect("a").Run("config-key get", "key", "greeting").Output);
    }

    [Fact]
    public void A_tar_archive_restores_and_skips_more_global_ids_the_older_it_is()
    {
        var original = Sample("original");
        File.SetLastWriteTimeUtc(original.Store, DateTime.UtcNow.AddDays(-1));
        using (var gzip = new GZipStream(File.Create(Archive), CompressionLevel.Fastest))
        {
            TarFile.CreateFromDirectory(original.Path, gzip, includeBaseDirectory: true);
        }

        _backups.Restore(Archive, Folder("restored"), "a");

        using var restored = SqliteMonitorStore.Open(Folder("restored").Store);
        Assert.InRange(restored.GetNumber("auth", "max_global_id"), 9_600_000_000UL, 9_900_000_000UL);
    }

    [Fact]
    public async Task A_copy_taken_during_writes_has_whole_transactions()
    {
        const int Keys = 40;
        var path = Path.Combine(_folder.FullName, "live");
        using var live = SqliteMonitorStore.Create(path);
        Write(0);

        // Each round is 400 KB, so the log is checkpointed and reset many times.
        var writing = Task.Run(() => Enumerable.Range(1, 200).ToList().ForEach(Write), TestContext.Current.CancellationToken);
        var copies = 0;
        do
        {
            var copy = Path.Combine(_folder.FullName, $"copy{copies++ % 2}");
            LiveStoreCopy.Run(path, copy, TimeProvider.System);
            using var store = SqliteMonitorStore.Open(copy);
            store.CheckIntegrity();
            Assert.Equal([Keys], store.Read("k").CountBy(static entry => entry.Value[^1]).Select(static count => count.Value));
        }
        while (!writing.IsCompleted);
        await writing;

        void Write(int round)
        {
            var transaction = new MonitorTransaction();
            for (var key = 0; key < Keys; key++)
            {
                transaction.Put("k", $"{key}", [.. Enumerable.Repeat((byte)round, 10_000)]);
            }

            live.Apply(transaction);
            live.Sync();
        }
    }

    [Theory]
    [InlineData("empty")]
    [InlineData("truncated")]
    [InlineData("flipped")]
    [InlineData("foreign")]
    public void A_bad_archive_is_refused_and_leaves_nothing(string kind)
    {
        _backups.Create(Sample("original"), Archive);
        var bytes = File.ReadAllBytes(Archive);
        File.WriteAllBytes(Archive, kind switch
        {
            "empty" => [],
            "truncated" => bytes[..(bytes.Length / 2)],
            "foreign" => "not an archive"u8.ToArray(),
            _ => FlipBitOfContent(bytes),
        });

        var error = Assert.Throws<MonitorStoreException>(() => _backups.Restore(Archive, Folder("restored"), "a"));
        Assert.Contains("or is damaged", error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Folder("restored").Path));
    }

    [Fact]
    public void Neither_a_backup_nor_a_restore_overwrites_anything()
    {
        var original = Sample("original");
        _backups.Create(original, Archive);

        Assert.Contains("name a new file", Refusal(() => _backups.Create(original, Archive)), StringComparison.Ordinal);
        Assert.Contains("is not empty", Refusal(() => _backups.Restore(Archive, original, "a")), StringComparison.Ordinal);
        Assert.Contains("no monitor 'z'", Refusal(() => _backups.Restore(Archive, Folder("new"), "z")), StringComparison.Ordinal);

        static string Refusal(Func<StoreSummary> action) => Assert.Throws<MonitorStoreException>(action).Message;
    }

    /// <summary>Flipping a compressed bit is not enough: about one in sixty only selects another copy of the same bytes.</summary>
    private static byte[] FlipBitOfContent(byte[] archive)
    {
        const int ChecksumAndLength = 8;
        using var content = new MemoryStream();
        using (var gzip = new GZipStream(new MemoryStream(archive), CompressionMode.Decompress))
        {
            gzip.CopyTo(content);
        }

        content.GetBuffer()[content.Length / 2] ^= 1;
        using var damaged = new MemoryStream();
        using (var gzip = new GZipStream(damaged, CompressionLevel.Fastest, leaveOpen: true))
        {
            content.WriteTo(gzip);
        }

        return [.. damaged.ToArray()[..^ChecksumAndLength], .. archive[^ChecksumAndLength..]];
    }

    private MonitorDirectory Folder(string name) => new(Path.Combine(_folder.FullName, name));

    private MonitorDirectory Sample(string name, int format = 2)
    {
        var directory = Folder(name);
        Directory.CreateDirectory(directory.Path);
        File.Copy(Path.Combine(AppContext.BaseDirectory, "stores", $"format-{format}.db"), directory.Store);
        File.WriteAllText(directory.Keyring, new TestQuorum(1).Keyring);
        return directory;
    }
}
