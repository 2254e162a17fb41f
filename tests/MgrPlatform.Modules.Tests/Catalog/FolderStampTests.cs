using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class FolderStampTests : IDisposable
{
    private readonly PluginFolder _folder = new();

    public FolderStampTests()
    {
        _folder.Write("module.py", "a = 1");
        _folder.Write("lib/part.py", "b = 1");
    }

    private ulong Stamp => FolderStamp.Of(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void An_unchanged_folder_keeps_its_stamp() => Assert.Equal(Stamp, Stamp);

    [Theory]
    [InlineData("add")]
    [InlineData("remove")]
    [InlineData("write")]
    [InlineData("rename")]
    [InlineData("touch")]
    public void Every_source_change_updates_the_stamp(string change)
    {
        var before = Stamp;
        var part = _folder.At("lib/part.py");
        switch (change)
        {
            case "add":
                _folder.Write("lib/new.py", "");
                break;
            case "remove":
                File.Delete(part);
                break;
            case "write":
                var time = File.GetLastWriteTimeUtc(part);
                File.AppendAllText(part, " ");
                File.SetLastWriteTimeUtc(part, time);
                break;
            case "rename":
                File.Move(part, _folder.At("lib/party.py"));
                break;
            default:
                File.SetLastWriteTimeUtc(part, File.GetLastWriteTimeUtc(part).AddTicks(10));
                break;
        }

        Assert.NotEqual(before, Stamp);
    }

    [Theory]
    [InlineData("rules.yaml")]
    [InlineData("README.md")]
    [InlineData("audit.log.py")]
    [InlineData("my.log/part.py")]
    public void A_data_file_changes_the_stamp(string file)
    {
        var before = Stamp;

        _folder.Write(file, "x");

        Assert.NotEqual(before, Stamp);
    }

    [Theory]
    [InlineData("linked.py", "linked.py")]
    [InlineData("settings.json", "settings.json")]
    [InlineData("common", "common/words.py")]
    public void An_update_of_a_ConfigMap_changes_the_stamp_even_with_equal_sizes_and_times(string link, string file)
    {
        File.SetLastWriteTimeUtc(_folder.Write($"..v1/{file}", "old"), DateTime.UnixEpoch);
        File.SetLastWriteTimeUtc(_folder.Write($"..v2/{file}", "new"), DateTime.UnixEpoch);
        File.CreateSymbolicLink(_folder.At("..data"), "..v1");
        File.CreateSymbolicLink(_folder.At(link), $"..data/{link}");
        var before = Stamp;

        File.Delete(_folder.At("..data"));
        File.CreateSymbolicLink(_folder.At("..data"), "..v2");

        Assert.NotEqual(before, Stamp);
    }

    [Theory]
    [InlineData("..")]
    [InlineData("/")]
    [InlineData("link")]
    [InlineData("missing")]
    public void A_link_that_loops_or_is_broken_is_not_entered(string target)
    {
        File.CreateSymbolicLink(_folder.At("lib/link"), target);

        Assert.Equal(4, FolderFiles.Sources(_folder.Path).Count());
        Assert.Null(PluginCatalog.Read(_folder.Path).Problem);
    }

    [Theory]
    [InlineData("__pycache__/module.cpython-311.pyc")]
    [InlineData("obj/project.assets.json")]
    [InlineData("node_modules/x/index.js")]
    [InlineData(".module.py.swp")]
    [InlineData(".git/HEAD")]
    [InlineData("#module.py#")]
    [InlineData("module.py~")]
    [InlineData("module.py.save")]
    [InlineData("dev.log")]
    [InlineData("logs/dev.log.1.gz")]
    [InlineData("venv/pyvenv.cfg")]
    [InlineData("hello-1.0.0.mgrp")]
    public void Files_that_are_not_module_source_do_not_change_the_stamp(string file)
    {
        var before = Stamp;

        _folder.Write(file, "x");

        Assert.Equal(before, Stamp);
    }
}
