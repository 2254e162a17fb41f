using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

[Trait("tier", "slow")]
public sealed class InstallTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_installation_fails_if_the_module_does_and_the_package_stays()
    {
        await using var host = await PackageHost.StartAsync(arrivalTime: TimeSpan.FromSeconds(20));

        var result = await host.SayAsync("module install", host.Package("1.0.0", more: "def serve(self): raise ValueError('no url')"));

        Assert.False(result.IsSuccess, result.OutputText);
        Assert.Matches("^hello 1.0.0 does not work, but it stays installed\n.*no url", result.Status);
        Assert.Single(host.Pieces);
    }

    [Fact]
    public async Task Loading_decides_whether_a_package_needs_an_extension_for_another_Python()
    {
        await using var host = await PackageHost.StartAsync();
        byte[] Package(string version, string more) =>
            File.ReadAllBytes(TestPackage.Make(host.Test.Folder, version, more: more, file: "fast.cpython-38-x86_64-linux-gnu.so"));

        var installed = await host.AskAsync("module install", Package("1.0.0", ""));
        var refused = await host.SayAsync("module upgrade hello", Package("2.0.0", "from . import fast"));

        Assert.Matches("warning: the extensions of fast have no build for Python 3.* may be optional", installed);
        Assert.Equal(-Errno.Invalid, refused.Code);
        Assert.Matches("is built for Python 3.8 .* pack the module again", refused.Status);
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task Package_commands_are_idempotent_and_removal_leaves_only_the_kept_level()
    {
        await using var host = await PackageHost.StartAsync();

        Assert.Equal(
            "hello 1.0.0 is installed and runs\nAccess:\n  + no sandbox: it can do anything that the manager's user can",
            await host.AskAsync("module install", host.Package("1.0.0", 100_000)));
        Assert.Equal("hello 1.0.0 was installed already and runs", await host.AskAsync("module install", host.Package("1.0.0", 100_000)));
        Assert.Equal(2, host.Pieces.Count);
        await host.RefusesAsync("module rollback hello --from 1.0.0", null, "keeps no version before hello 1.0.0");
        await host.RefusesAsync("module install", host.Package("2.0.0"), "'ceph module upgrade hello -i FILE' replaces it");
        await host.RefusesAsync("module upgrade hello", host.Package("1.0.0"), "raise the version");
        await host.RefusesAsync("module upgrade other", host.Package("2.0.0"), "a package of 'hello', not of 'other'");

        Assert.Equal("hello 2.0.0 has replaced 1.0.0 and runs", await host.AskAsync("module upgrade hello", host.Package("2.0.0")));
        await host.AskAsync("module upgrade hello", host.Package("2.0.0"));
        Assert.Equal(("2.0.0", 2), (await host.AskAsync("hello"), host.Test.Module("hello").Runs));
        Assert.Matches(@"hello +python +running .* 2\.0\.0", await host.AskAsync("module ls"));

        await host.AskAsync("module rollback hello --from 2.0.0");
        await host.AskAsync("module rollback hello --from 2.0.0");
        Assert.Equal(("1.0.0", 2), (await host.AskAsync("hello"), host.Pieces.Count));

        await host.AskAsync("module remove hello");
        await host.AskAsync("module remove hello");
        await Eventually.SeeAsync(
            () => (host.Pieces.Count, string.Join(' ', host.Test.Backend.Store.Keys), host.Test.Host.Modules.Count,
                Directory.GetDirectories(host.Cache).Length),
            static left => left == (0, "", 0, 0),
            "nothing is left",
            Token);
        await host.RefusesAsync("hello", null, "no such command");
    }

    [Theory]
    [InlineData("import not_there", "not_there")]
    [InlineData("def __init__(self, *all): raise ValueError('only when it is made')", "only when it is made")]
    public async Task Code_that_does_not_load_changes_nothing_for_this_manager_or_the_next(string line, string reason)
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));

        await host.RefusesAsync("module upgrade hello", host.Package("2.0.0", more: line), reason);

        await using var next = await PackageHost.StartAsync(host);
        Assert.Equal(("1.0.0", "1.0.0", 1), (await host.AskAsync("hello"), await next.AskAsync("hello"), host.Pieces.Count));
        await host.UntilHealthAsync("MGR_MODULE_RELOAD", "none");
    }

    [Fact]
    public async Task An_interrupted_upload_keeps_the_old_version_and_is_cleaned_up_later()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        host.Refuse = static (key, _) => key.EndsWith("/1", StringComparison.Ordinal) ? Errno.TimedOut : 0;
        await host.RefusesAsync("module upgrade hello", host.Package("2.0.0", 100_000), "not this one");
        host.Pieces[PackageStore.PiecePrefix + "1000-abcd/0"] = [];

        await using var next = await PackageHost.StartAsync(host);
        Assert.Equal("1.0.0", await next.AskAsync("hello"));
        await next.AskAsync("module remove hello");

        Assert.Equal(64 * 1024, Assert.Single(host.Pieces).Value.Length); // For all that it knows another manager is still writing it.
    }

    [Fact]
    public async Task After_the_first_change_a_command_lists_only_the_uploads_that_it_deletes()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        Assert.Equal([PackageStore.PiecePrefix], host.Listings);
        var upload = Assert.Single(host.Pieces.Keys)[..^1];

        await host.AskAsync("module remove hello");

        Assert.Equal([PackageStore.PiecePrefix, upload], host.Listings);
        Assert.Empty(host.Pieces);
    }

    [Fact]
    public async Task Chunks_fit_the_monitor_limit_and_a_corrupt_one_is_reported_while_the_old_version_runs()
    {
        await using var host = await PackageHost.StartAsync();
        host.Refuse = static (_, length) => length > 4096 ? Errno.FileTooBig : 0;
        await host.AskAsync("module install", host.Package("1.0.0", 20_000));
        var first = host.Pieces.Keys;
        await host.AskAsync("module upgrade hello", host.Package("2.0.0"));
        host.Pieces[host.Pieces.Keys.Except(first).Single()][20] ^= 1;

        await using var next = await PackageHost.StartAsync(host);

        Assert.Equal("1.0.0", await next.AskAsync("hello"));
        await next.UntilHealthAsync(
            "MGR_MODULE_VERSION", "Module 'hello' does not have the installed version on mgr.x: the package's checksum is");
        await next.AskAsync("module upgrade hello", host.Package("2.0.0"));
        Assert.Equal("2.0.0", await next.AskAsync("hello"));
        await next.UntilHealthAsync("MGR_MODULE_VERSION", "none");
    }

    [Fact]
    public async Task Files_that_a_power_cut_has_emptied_are_unpacked_again()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));

        await using var next = await PackageHost.StartAsync(host, plugins =>
        {
            foreach (var file in Directory.GetFiles(host.Cache, "*", SearchOption.AllDirectories))
            {
                var copy = file.Replace(host.Test.Folder, Path.GetDirectoryName(plugins), StringComparison.Ordinal);
                Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
                File.WriteAllBytes(copy, Path.GetExtension(file) == ".py" ? [] : File.ReadAllBytes(file));
            }
        });

        Assert.Equal("1.0.0", await next.AskAsync("hello"));
    }

    [Fact]
    public async Task A_package_overrides_a_plugin_folder_until_it_is_removed()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "0.9.0"));
        await host.RefusesAsync("module remove hello", null, "not a package");

        Assert.Matches("starts it\n", await host.AskAsync("module install --no-enable", host.Package("1.0.0")));
        host.Test.Backend.Enable("hello");
        Assert.Equal("1.0.0", (await host.Test.UntilRunningAsync("hello")).Version);
        await host.AskAsync("module remove hello");

        Assert.Equal("0.9.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task Standbys_with_another_version_or_none_are_named()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("2.0.0"));

        await host.Test.Backend.SetStoreAsync(
            PackageRecords.ManagerPrefix + "y", """{"format":1,"versions":{"hello":"1.0.0"},"problems":{"hello":"disk full"}}""", Token);
        host.Test.Backend.Publish(
            "mgr_map", """{"standbys":[{"name":"y","available_modules":[{"name":"hello"}]},{"name":"z","available_modules":[]}]}""");

        await host.UntilHealthAsync("MGR_MODULE_VERSION", "Module 'hello' is 2.0.0 on mgr.x and 1.0.0 on mgr.y: disk full");
        await host.UntilHealthAsync("MGR_MODULE_VERSION", "missing on mgr.z");
    }

    [Fact]
    public async Task A_record_of_a_later_format_is_left_unchanged_and_its_module_keeps_running()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));

        await host.Test.Backend.SetStoreAsync(PackageRecords.ModulePrefix + "hello", """{"format":2}""", Token);

        await host.UntilHealthAsync("MGR_MODULE_VERSION", "upgrade mgrp");
        await host.RefusesAsync("module upgrade hello", host.Package("2.0.0"), "has format 2");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task A_module_whose_folder_is_removed_stops_and_is_reported_until_the_folder_returns()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "1.0.0"));
        host.Test.Backend.Enable("hello");
        var process = (await host.Test.UntilRunningAsync("hello")).ProcessId;

        Directory.Delete(Path.Combine(host.Test.Plugins, "hello"), recursive: true);

        await host.UntilHealthAsync("MGR_MODULE_MISSING", "'ceph mgr module disable hello'");
        await Eventually.SeeAsync(() => host.Test.Host.Modules.Count, static count => count == 0, "it is forgotten", Token);
        Assert.False(Directory.Exists($"/proc/{process}"));
        await host.RefusesAsync("hello", null, "Enabled but missing: hello");
        TestPackage.WriteFolder(host.Test.Plugins, "2.0.0");
        await host.Test.UntilAsync("hello", static status => status is { State: ModuleState.Running, Version: "2.0.0" }, "back");
        await host.UntilHealthAsync("MGR_MODULE_MISSING", "none");
    }

    [Fact]
    public async Task A_module_that_failed_because_of_an_option_starts_when_the_option_changes()
    {
        const string Picky = """
            MODULE_OPTIONS = [{'name': 'port', 'default': 'none'}]
                def __init__(self, *all): super().__init__(*all); int(self.get_module_option('port'))
            """;
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "1.0.0", Picky));
        host.Test.Backend.Enable("hello");
        await host.UntilHealthAsync("MGR_MODULE_ERROR", "invalid literal");

        await host.Test.Backend.SetOptionAsync("mgr/hello/port", "80", Token);

        await host.Test.UntilAsync("hello", static status => status.State == ModuleState.Running, "started again");
    }
}
