using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class CachedCatalogTests : IDisposable
{
    private readonly PluginFolder _folder = new();
    private readonly DirectoryEvents _events = new();
    private readonly CachedCatalog _catalog;

    public CachedCatalogTests()
    {
        _catalog = new CachedCatalog(new AnHourLater(), _events);
        _folder.Write("plugins/hello/module.py", "");
        _folder.Write("plugins/hello/node_modules/a.js", "");
        _folder.Write("plugins/library/__init__.py", "");
    }

    public void Dispose()
    {
        _events.Dispose();
        _folder.Dispose();
    }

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

    [Theory]
    [InlineData("{")]
    [InlineData("""{"name": "other", "language": "python"}""")]
    public void An_explicit_path_takes_the_name_in_its_manifest_and_keeps_it(string edited)
    {
        _folder.Write("plugins/tape-main/plugin.json", """{"name": "tape", "language": "python"}""");
        string[] paths = [_folder.At("plugins/tape-main")];
        Assert.DoesNotContain("tape", _catalog.Scan([_folder.At("plugins")]).Keys);
        Assert.Null(_catalog.Scan(paths)["tape"].Problem);

        _folder.Write("plugins/tape-main/plugin.json", edited);
        _catalog.Clear();

        Assert.NotNull(_catalog.Scan(paths)["tape"].Problem);
    }

    [Fact]
    public void A_folder_that_has_just_changed_is_read_in_every_scan()
    {
        var catalog = new CachedCatalog(new Frozen(File.GetLastWriteTimeUtc(_folder.At("plugins/hello/module.py"))), _events);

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
        var before = Watch();

        _folder.Write($"plugins/{file}", "changed");

        Assert.NotEqual(before.Stamp, Scan().Stamp);
    }

    [Fact]
    public void A_file_that_becomes_writable_by_anybody_is_noticed_in_the_next_scan()
    {
        WaitForNextFileTime();
        Assert.Null(Watch().Problem);

        File.SetUnixFileMode(_folder.At("plugins/hello/node_modules/a.js"), UnixFileMode.UserRead | UnixFileMode.OtherWrite);

        Assert.Contains("can be written by anybody", Scan().Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_folder_that_becomes_a_plugin_is_found_in_the_next_scan()
    {
        Watch();

        _folder.Write("plugins/library/__init__.py", "from .code import Module");

        Assert.Contains("library", _catalog.Scan([_folder.At("plugins")]).Keys);
    }

    [Fact]
    public void An_idle_scan_checks_one_entry_per_folder()
    {
        Assert.SkipUnless(new DriveInfo(_folder.At("plugins")).DriveType is DriveType.Fixed or DriveType.Ram, "needs a local file system");
        Watch();
        var before = _catalog.Checks;

        Scan();

        Assert.Equal(2, _catalog.Checks - before);
    }

    [Fact]
    public void A_change_before_the_folder_is_watched_is_noticed_in_the_next_scan()
    {
        var before = Scan();

        _folder.Write("plugins/hello/module.py", "changed");

        Assert.NotEqual(before.Stamp, Scan().Stamp);
    }

    [Fact]
    public void A_change_behind_a_link_is_noticed_in_the_next_scan()
    {
        var target = _folder.Write("elsewhere/code.py", "");
        File.CreateSymbolicLink(_folder.At("plugins/hello/code.py"), target);
        WaitForNextFileTime();
        Assert.Null(Watch().Problem);

        File.SetUnixFileMode(target, UnixFileMode.UserRead | UnixFileMode.OtherWrite);

        Assert.NotNull(Scan().Problem);
    }

    [Theory]
    [InlineData("plugins/hello/code.py", "../../links/middle", "../plugins/library/__init__.py")]
    [InlineData("plugins/linked", "../links/middle/hello", "../plugins")]
    public void A_link_in_the_middle_of_a_chain_is_watched(string link, string target, string finalTarget)
    {
        Directory.CreateDirectory(_folder.At("links"));
        File.CreateSymbolicLink(_folder.At("links/middle"), finalTarget);
        File.CreateSymbolicLink(_folder.At(link), target);
        Watch();
        Assert.False(_catalog.IsSettling);
        Assert.Empty(_catalog.Unwatched);
        var before = _events.ReadVersion();

        File.Delete(_folder.At("links/middle"));

        Assert.NotEqual(before, _events.ReadVersion());
    }

    [Theory]
    [InlineData("missing.py")]
    [InlineData("../hello/code.py")]
    public void A_plugin_with_a_broken_link_must_be_polled(string target)
    {
        File.CreateSymbolicLink(_folder.At("plugins/hello/code.py"), target);

        Watch();

        Assert.Equal(["hello"], _catalog.Unwatched);
    }

    /// <summary>The first scan reads a folder, and the second starts to watch it.</summary>
    private Plugin Watch()
    {
        Scan();
        return Scan();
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

        public override long GetTimestamp() => 0;
    }

    private sealed class Frozen(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
