using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tests.Backend;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class StoreDirectoryTests : IDisposable
{
    private const string Key = "key/mgr/sidecar_py/count";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly Guid Fsid = new("992e4475-913c-4152-8b1f-1689cbffebf3");

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    private string Database => Path.Combine(_folder, "store.db");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_store_of_format_1_is_migrated_whole_and_takes_changes()
    {
        CopySample(1);
        File.WriteAllText(Path.Combine(_folder, "pending"), "{\"key\":");
        var old = EntryFiles.List(_folder).Select(EntryFiles.Read).ToDictionary(static entry => entry.Key, static entry => entry.Value!);
        using (var store = Open())
        {
            Assert.Equal(old, store.Below("", KeyValuePair.Create).ToDictionary());
            Assert.Equal("1"u8.ToArray(), store.Find(Key));
            store.Write(new(Key, [0, 255]), new("enabled/sidecar_py", null));
        }

        Assert.Equal(["format.json", "store.db"], Files());
        Assert.Equal($$"""{"format":2,"fsid":"{{Fsid}}"}""", File.ReadAllText(Path.Combine(_folder, "format.json")).TrimEnd());
        using var reopened = Open();
        Assert.Equal(new byte[] { 0, 255 }, reopened.Find(Key));
        Assert.Null(reopened.Find("enabled/sidecar_py"));
    }

    [Fact]
    public void A_store_of_format_2_opens_and_takes_changes()
    {
        CopySample(2);
        using var store = Open();
        store.Write(new StoreChange("enabled/new", []));

        Assert.Equal("1"u8.ToArray(), store.Find(Key));
        Assert.Equal(["fsstatus", "new", "rest", "sidecar_py", "webhook"], store.KeysBelow("enabled/"));
    }

    [Theory]
    [InlineData("while it writes the database")]
    [InlineData("before it replaces the header")]
    [InlineData("before it renames the database")]
    [InlineData("while it deletes the files")]
    public void The_next_start_finishes_a_migration_that_was_killed(string moment)
    {
        CopySample(2);
        var header = File.ReadAllText(Path.Combine(_folder, "format.json"));
        CopySample(1);
        File.Move(Database, Database + ".new");
        switch (moment)
        {
            case "while it writes the database":
                File.WriteAllBytes(Database + ".new", File.ReadAllBytes(Database + ".new")[..5000]);
                break;
            case "before it replaces the header":
                File.WriteAllText(Path.Combine(_folder, "pending"), header);
                File.WriteAllText(FileOfKey(), $$"""{"key":"{{Key}}","value":"Mg=="}"""); // An earlier release has run since.
                break;
            case "before it renames the database":
                File.WriteAllText(Path.Combine(_folder, "format.json"), header);
                break;
            default:
                File.WriteAllText(Path.Combine(_folder, "format.json"), header);
                File.Move(Database + ".new", Database);
                File.Delete(FileOfKey());
                break;
        }

        using (var store = Open())
        {
            Assert.Equal((moment == "before it replaces the header" ? "2"u8 : "1"u8).ToArray(), store.Find(Key));
        }

        Assert.Equal(["format.json", "store.db"], Files());
    }

    [Fact]
    [Trait("tier", "slow")]
    public void A_migration_without_enough_space_leaves_the_old_store_intact()
    {
        using var disk = new SmallDisk(_folder);
        CopySample(1);
        var before = EntryFiles.List(_folder).Append(Path.Combine(_folder, "format.json"))
            .ToDictionary(static file => file, File.ReadAllText);
        LocalStore? store = null;
        var failures = 0;
        for (disk.Fill(); store is null; disk.Free(4096))
        {
            try
            {
                store = Open();
            }
            catch (Exception error) when (error is IOException or CommandException)
            {
                failures++;
                Assert.Contains("no space left on device", error.Message, StringComparison.OrdinalIgnoreCase);
                Assert.All(before, file => Assert.Equal(file.Value, File.ReadAllText(file.Key)));
                Assert.DoesNotContain(Files(), static name => name.StartsWith("store.db", StringComparison.Ordinal));
            }
        }

        using (store)
        {
            Assert.Equal("1"u8.ToArray(), store.Find(Key));
            Assert.InRange(failures, 3, 20);
        }
    }

    [Fact]
    [Trait("tier", "slow")]
    public void A_full_disk_fails_a_whole_commit_with_ENOSPC_until_there_is_space_again()
    {
        using var disk = new SmallDisk(_folder);
        using var store = Open();
        store.Write(new StoreChange("kept", [1]));
        StoreChange[] changes = [new("kept", null), new("large", new byte[LocalStore.MaxValueBytes])];
        disk.Fill();
        disk.Free(16384);

        Assert.Equal(Errno.NoSpace, Assert.Throws<CommandException>(() => store.Write(changes)).Errno);
        Assert.Equal(["kept"], store.KeysBelow(""));

        disk.Free(256 * 1024);
        store.Write(changes);
        Assert.Equal(["large"], store.KeysBelow(""));
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task A_sidecar_starts_on_a_full_disk_and_stores_its_term_with_the_next_write()
    {
        using var disk = new SmallDisk(_folder);
        await Load().DisposeAsync();
        disk.Fill();

        await using (var settings = Load())
        {
            Assert.Equal(2u, settings.Term);
            Assert.Equal(-Errno.NoSpace, (await SetAsync(settings, "1")).Code);
            disk.Free(256 * 1024);
            Assert.Equal(0, (await SetAsync(settings, "2")).Code);
        }

        await using var next = Load();
        Assert.Equal(3u, next.Term);
    }

    [Fact]
    public async Task A_value_that_was_overwritten_soon_leaves_the_files_of_a_running_sidecar()
    {
        await using var settings = Load();
        await SetAsync(settings, "hunter2");
        Assert.True(HasSecret());

        await SetAsync(settings, "something else");

        await Eventually.SeeAsync(
            () => Task.FromResult(HasSecret()), static has => !has, "the old value is gone", TestContext.Current.CancellationToken);

        // Closing a descriptor of the database in this process would release SQLite's lock, which does no harm here.
        bool HasSecret() => Directory.GetFiles(_folder).Any(static file => File.ReadAllBytes(file).AsSpan().IndexOf("hunter2"u8) >= 0);
    }

    [Theory]
    [InlineData(-1, "store.db is missing")]
    [InlineData(0, "store.db is damaged (it has no table of keys)")]
    [InlineData(50, "store.db is damaged")]
    [InlineData(8192, "store.db is damaged")]
    public void A_database_that_is_missing_or_truncated_is_refused(int length, string message)
    {
        CopySample(2);
        var bytes = File.ReadAllBytes(Database);
        File.Delete(Database);
        if (length >= 0)
        {
            File.WriteAllBytes(Database, bytes[..length]);
        }

        AssertRefused(message);
    }

    [Fact]
    public void A_database_with_a_changed_key_is_refused()
    {
        CopySample(2);
        var bytes = File.ReadAllBytes(Database);
        bytes[bytes.AsSpan().IndexOf("enabled/webhook"u8)] ^= 1;
        File.WriteAllBytes(Database, bytes);

        AssertRefused("store.db is damaged");
    }

    [Fact]
    public void A_database_is_not_replaced_when_an_earlier_release_has_written_the_header()
    {
        CopySample(2);
        CopySample(1);
        AssertRefused("has format 1, but");

        File.Delete(Path.Combine(_folder, "format.json"));
        Array.ForEach(EntryFiles.List(_folder), File.Delete);
        using var store = Open();
        Assert.NotNull(store.Find(Key));
    }

    [Fact]
    public void A_database_that_is_open_or_that_another_user_can_write_is_refused()
    {
        using (Open())
        {
            AssertRefused("is locked by another process");
        }

        File.SetUnixFileMode(Database, Private | UnixFileMode.OtherWrite);
        AssertRefused($"{Database} can be written by anybody");
    }

    [Theory]
    [InlineData("format.json", """{"format":3}""", "upgrade mgrp")]
    [InlineData("format.json", """{"format":1,"fsid":"00000000-0000-0000-0000-000000000001"}""", "belongs to cluster")]
    [InlineData("format.json", """{"format":2,"fsid":"00000000-0000-0000-0000-000000000001"}""", "belongs to cluster")]
    [InlineData("0.entry", """{"key":"a","val""", "0.entry is damaged. Its key is unreadable")]
    [InlineData("0.entry", "", "0.entry is damaged. Its key is unreadable")]
    [InlineData("copy.entry", """{"key":"a","value":""}""", "copy.entry has the key 'a', which belongs in ca978112")]
    public void A_store_that_cannot_be_used_whole_is_refused(string file, string content, string message)
    {
        CopySample(1);
        File.WriteAllText(Path.Combine(_folder, file), content);
        AssertRefused(message);
    }

    [Fact]
    public void The_error_for_a_truncated_file_names_its_key()
    {
        CopySample(1);
        var file = FileOfKey();
        File.WriteAllText(file, File.ReadAllText(file)[..^6]);

        AssertRefused($"It stores the key '{Key}'");
    }

    [Fact]
    public void Only_the_owner_can_read_what_the_store_writes()
    {
        var directory = Path.Combine(_folder, "new");
        using var store = new StoreDirectory(directory, Fsid).Open();
        store.Write(new StoreChange("first", [1]));

        Assert.Equal(Private | UnixFileMode.UserExecute, File.GetUnixFileMode(directory));
        Assert.Equal([Private, Private, Private], Directory.GetFiles(directory).Select(static file => File.GetUnixFileMode(file)));
    }

    [Theory]
    [InlineData("directory")]
    [InlineData("header")]
    [InlineData("entry")]
    public void A_store_that_another_user_can_write_is_refused(string part)
    {
        CopySample(1);
        var path = part switch { "directory" => _folder, "header" => Path.Combine(_folder, "format.json"), _ => FileOfKey() };
        var mode = File.GetUnixFileMode(path);
        File.SetUnixFileMode(path, mode | UnixFileMode.OtherWrite | UnixFileMode.StickyBit);
        AssertRefused($"{path} can be written by anybody");

        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs chown, so root");
        File.SetUnixFileMode(path, mode);
        using var chown = Process.Start("chown", ["1234", path]);
        chown.WaitForExit();
        AssertRefused($"{path} belongs to user 1234");
    }

    private string FileOfKey() =>
        Directory.GetFiles(_folder).Single(static file => File.ReadAllText(file).Contains($"\"{Key}\"", StringComparison.Ordinal));

    private LocalStore Open() => new StoreDirectory(_folder, Fsid).Open();

    private string[] Files() => [.. Directory.GetFiles(_folder).Select(static file => Path.GetFileName(file)).Order()];

    private void CopySample(int format)
    {
        foreach (var file in Directory.GetFiles(RepositoryFolder.File($"tests/assets/stores/sidecar-format-{format}")))
        {
            File.Copy(file, Path.Combine(_folder, Path.GetFileName(file)), overwrite: true);
        }
    }

    private void AssertRefused(string message)
    {
        var error = Assert.ThrowsAny<Exception>(Open);
        Assert.True(error is IOException or CommandException, $"{error}");
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    private static Task<CommandResult> SetAsync(LocalSettings settings, string value) => settings.SendAsync(
        new CommandTarget("mon", ""), new JsonObject { ["prefix"] = "config-key set", ["key"] = "mgr/m/a", ["val"] = value }, default,
        TestContext.Current.CancellationToken);

    private LocalSettings Load()
    {
        var backend = new ManagerBackend(
            new ClusterIdentity("y", Fsid, "", "pacific"), new ClusterState(new RunningOptions()),
            new DaemonStateIndex(new ServiceRegistry()), new ScriptedSender(), TimeProvider.System);
        var settings = new LocalSettings(Open(), backend, NullLogger.Instance);
        settings.Load(new SidecarOptions(null!, _folder));
        return settings;
    }

    /// <summary>A tmpfs of 1 MiB that is mounted on a directory.</summary>
    private sealed class SmallDisk : IDisposable
    {
        private readonly string _directory;
        private readonly FileStream _ballast;

        public SmallDisk(string directory)
        {
            _directory = directory;
            Assert.SkipUnless(
                Environment.IsPrivilegedProcess && Run("mount", "-t", "tmpfs", "-o", "size=1m,mode=700", "none", directory),
                "needs the right to mount");
            var options = FileOptions.DeleteOnClose;
            _ballast = new FileStream(Path.Combine(directory, "ballast"), FileMode.CreateNew, FileAccess.Write, FileShare.Read, 0, options);
        }

        public void Fill() => _ballast.Write(new byte[new DriveInfo(_directory).AvailableFreeSpace]);

        public void Free(int bytes) => _ballast.SetLength(_ballast.Length - bytes);

        public void Dispose()
        {
            _ballast.Dispose();
            Run("umount", "--lazy", _directory);
        }

        private static bool Run(string program, params string[] arguments)
        {
            using var process = Process.Start(program, arguments);
            process.WaitForExit();
            return process.ExitCode == 0;
        }
    }
}
