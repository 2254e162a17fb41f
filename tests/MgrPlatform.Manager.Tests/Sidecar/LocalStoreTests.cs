using System.Diagnostics;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.TestKit;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class LocalStoreTests : IDisposable
{
    private const string Key = "key/mgr/sidecar_py/count";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly Guid Fsid = new("992e4475-913c-4152-8b1f-1689cbffebf3");

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public LocalStoreTests()
    {
        foreach (var file in Directory.GetFiles(RepositoryFolder.File("tests/assets/stores/sidecar-format-1")))
        {
            File.Copy(file, Path.Combine(_folder, Path.GetFileName(file)));
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_store_of_format_1_opens_after_a_torn_write_and_takes_changes()
    {
        File.WriteAllText(Path.Combine(_folder, "pending"), "{\"key\":");
        var store = new LocalStore(_folder, Fsid);
        Assert.Equal("1"u8.ToArray(), store.Find(Key));
        Assert.NotNull(store.Find("enabled/sidecar_py"));

        store.Set(Key, [0, 255]);
        store.Set("enabled/sidecar_py", null);
        Assert.Equal(Errno.FileTooBig, Assert.Throws<CommandException>(() => store.Set(Key, new byte[65537])).Errno);

        var reopened = new LocalStore(_folder, Fsid);
        Assert.Equal(new byte[] { 0, 255 }, reopened.Find(Key));
        Assert.Null(reopened.Find("enabled/sidecar_py"));
    }

    [Theory]
    [InlineData("format.json", """{"format":2}""", "upgrade mgrp")]
    [InlineData("format.json", """{"format":1,"fsid":"00000000-0000-0000-0000-000000000001"}""", "belongs to cluster")]
    [InlineData("0.entry", """{"key":"a","val""", "0.entry is damaged. Its key is unreadable")]
    [InlineData("0.entry", "", "0.entry is damaged. Its key is unreadable")]
    [InlineData("copy.entry", """{"key":"a","value":""}""", "copy.entry has the key 'a', which belongs in ca978112")]
    public void A_store_that_cannot_be_used_whole_is_refused(string file, string content, string message)
    {
        File.WriteAllText(Path.Combine(_folder, file), content);
        AssertRefused(message);
    }

    [Fact]
    public void The_error_for_a_truncated_file_names_its_key()
    {
        var file = FileOfKey();
        File.WriteAllText(file, File.ReadAllText(file)[..^6]);

        AssertRefused($"It stores the key '{Key}'");
    }

    [Fact]
    public void Only_the_owner_can_read_what_the_store_writes()
    {
        var directory = Path.Combine(_folder, "new");
        var store = new LocalStore(directory, Fsid);
        store.Set("first", [1]);
        File.WriteAllText(Path.Combine(directory, "pending"), "");
        File.SetUnixFileMode(Path.Combine(directory, "pending"), Private | UnixFileMode.OtherRead);
        store.Set("second", [2]);

        Assert.Equal(Private | UnixFileMode.UserExecute, File.GetUnixFileMode(directory));
        Assert.Equal([Private, Private, Private], Directory.GetFiles(directory).Select(static file => File.GetUnixFileMode(file)));
    }

    [Theory]
    [InlineData("directory")]
    [InlineData("header")]
    [InlineData("entry")]
    public void A_store_that_another_user_can_write_is_refused(string part)
    {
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

    private void AssertRefused(string message) =>
        Assert.Contains(message, Assert.Throws<IOException>(() => new LocalStore(_folder, Fsid)).Message, StringComparison.Ordinal);
}
