using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class CachedCatalogTests : IDisposable
{
    private readonly PluginFolder _folder = new();
    private readonly CachedCatalog _catalog = new(new AnHourLater());

    public CachedCatalogTests()
    {
        _folder.Write("plugins/hello/module.py", "");
        _folder.Write("plugins/hello/node_modules/a.js", "");
        _folder.Write("plugins/library/__init__.py", "");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Unchanged_folders_are_read_once()
    {
        var first = Scan();

        for (var scan = 0; scan < 10; scan++)
        {
            Assert.Same(first, Scan());
        }

        Assert.Equal(2, _catalog.Reads);
    }

    [Fact]
    public void A_folder_that_has_just_changed_is_read_in_every_scan()
    {
        var catalog = new CachedCatalog(new Frozen(File.GetLastWriteTimeUtc(_folder.At("plugins/hello/module.py"))));

        catalog.Scan([_folder.At("plugins")]);
        catalog.Scan([_folder.At("plugins")]);

        Assert.Equal(4, catalog.Reads);
    }

    [Theory]
    [InlineData("hello/module.py")]
    [InlineData("hello/new.py")]
    [InlineData("hello/new/deep.py")]
    public void A_changed_or_added_file_is_noticed_in_the_next_scan(string file)
    {
        WaitForNextFileTime();
        var before = Scan();

        _folder.Write($"plugins/{file}", "changed");

        Assert.NotEqual(before.Stamp, Scan().Stamp);
    }

    [Fact]
    public void A_file_that_becomes_writable_by_anybody_is_noticed_in_the_next_scan()
    {
        WaitForNextFileTime();
        Assert.Null(Scan().Problem);

        File.SetUnixFileMode(_folder.At("plugins/hello/node_modules/a.js"), UnixFileMode.UserRead | UnixFileMode.OtherWrite);

        Assert.Contains("can be written by anybody", Scan().Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_that_becomes_a_plugin_is_found_in_the_next_scan()
    {
        Scan();

        _folder.Write("plugins/library/__init__.py", "from .code import Module");

        Assert.Contains("library", _catalog.Scan([_folder.At("plugins")]).Keys);
    }

    private Plugin Scan() => _catalog.Scan([_folder.At("plugins")])["hello"];

    /// <summary>File times advance every few milliseconds. The catalog normally waits that out, but these tests skip its wait.</summary>
    private void WaitForNextFileTime()
    {
        var first = File.GetLastWriteTimeUtc(_folder.Write("clock", "x"));
        while (File.GetLastWriteTimeUtc(_folder.Write("clock", "x")) == first)
        {
        }
    }

    private sealed class AnHourLater : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(1);
    }

    private sealed class Frozen(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
