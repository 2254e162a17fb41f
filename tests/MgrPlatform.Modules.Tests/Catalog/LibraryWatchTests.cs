using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class LibraryWatchTests
{
    private const int Day = 24 * 3600;

    private readonly LibraryWatch _watch = new(default);
    private readonly List<LibraryStamp> _loads = [];
    private LibraryStamp _files;
    private TimeSpan _now;
    private int _warnings;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(5, 2)]
    [InlineData(30, 3)]
    [InlineData(300, 4)]
    public void A_slow_copy_ends_with_a_load_of_all_files(int secondsPerFile, int loads)
    {
        for (var file = 0; file < 100; file++)
        {
            WriteCode();
            Pass(secondsPerFile);
        }

        Pass(Day);

        Assert.Equal((loads, _files), (_loads.Count, _loads[^1]));
    }

    [Fact]
    public void Data_that_follows_the_code_is_loaded_too()
    {
        WriteCode();
        Pass(20);
        WriteData();
        Pass(20);

        Assert.Equal(_files, _loads[^1]);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Data_alone_reloads_only_a_module_that_has_failed(bool isLoaded, int loads)
    {
        WriteData();
        Pass(Day, isLoaded);

        Assert.Equal(loads, _loads.Count);
    }

    [Fact]
    public void A_cache_that_is_never_quiet_delays_new_code_by_less_than_a_minute()
    {
        WriteCode();
        for (var second = 0; second < 60; second++)
        {
            WriteData();
            Pass(1);
        }

        Assert.Single(_loads);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_module_that_rewrites_its_libraries_at_each_start_comes_to_rest_and_still_gets_a_later_update(bool isLoaded)
    {
        WriteCode();
        Pass(Day, isLoaded, atStart: WriteCode);
        Assert.Equal((4, 1, false), (_loads.Count, _warnings, _watch.NeedsScans));

        WriteCode();
        Pass(3);

        Assert.Equal(_files, _loads[^1]);
    }

    [Theory]
    [InlineData("python", "site-packages/a/b.py", true, true)]
    [InlineData("python", "site-packages/a.pth", true, true)]
    [InlineData("python", "site-packages/a/cache.json", false, true)]
    [InlineData("python", "site-packages/a/.b.py.Xr3aQz", false, true)]
    [InlineData("python", "site-packages/a/__pycache__/b.pyc", false, false)]
    [InlineData("python", "page/node_modules/a/index.js", false, false)]
    [InlineData("javascript", "node_modules/a/index.js", true, true)]
    [InlineData("javascript", "node_modules/.pnpm/a@1/node_modules/a/index.js", true, true)]
    [InlineData("javascript", "node_modules/.cache/a.js", false, true)]
    [InlineData("javascript", "artifacts/a.js", false, false)]
    public void A_file_counts_as_code_as_data_or_not_at_all(string language, string file, bool isCode, bool counts)
    {
        using var folder = new PluginFolder();
        folder.Write("m/plugin.json", $$"""{"name": "m", "language": "{{language}}"}""");
        folder.Write($"m/{file}", "");
        var before = PluginCatalog.Read(folder.At("m")).Libraries;

        folder.Write($"m/{file}", "changed");

        var after = PluginCatalog.Read(folder.At("m")).Libraries;
        Assert.Equal((isCode, counts), (after.Code != before.Code, after.All != before.All));
    }

    private void WriteCode() => _files = new LibraryStamp(_files.Code + 1, _files.All + 1);

    private void WriteData() => _files = _files with { All = _files.All + 1 };

    private void Pass(int seconds, bool isLoaded = true, Action? atStart = null)
    {
        for (var second = 0; second < seconds; second++)
        {
            _now += TimeSpan.FromSeconds(1);
            var decision = _watch.Observe(_files, isLoaded, _now);
            _warnings += decision == LibraryWatch.Decision.GiveUp ? 1 : 0;
            if (decision == LibraryWatch.Decision.Reload)
            {
                _loads.Add(_files);
                atStart?.Invoke();
            }
        }
    }
}
