using MgrPlatform.Commands;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.TestKit;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class LocalStoreTests : IDisposable
{
    private const string Key = "key/mgr/sidecar_py/count";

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
    [InlineData("0.entry", """{"key":"a","val""", "0.entry is damaged")]
    public void A_store_that_cannot_be_used_whole_is_refused(string file, string content, string message)
    {
        File.WriteAllText(Path.Combine(_folder, file), content);
        Assert.Contains(message, Assert.Throws<IOException>(() => new LocalStore(_folder, Fsid)).Message, StringComparison.Ordinal);
    }
}
