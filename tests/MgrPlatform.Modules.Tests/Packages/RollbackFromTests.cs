using MgrPlatform.Commands;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>A rollback undoes only the version that its sender meant.</summary>
[Trait("tier", "slow")]
public sealed class RollbackFromTests
{
    [Fact]
    public async Task Only_the_named_version_is_undone_and_a_repeat_succeeds()
    {
        await using var host = await StartAsync();

        var other = await host.SayAsync("module rollback hello --from 2.0.1");
        Assert.Equal((-Errno.Stale, "nothing was changed, because hello now has version 2.0.0, and not 2.0.1"), (other.Code, other.Status));
        Assert.Matches("from 2.0.0 to 1.0.0 and runs", await host.AskAsync("module rollback hello --from 2.0.0"));

        Assert.Matches("already rolled back to 1.0.0", await host.AskAsync("module rollback hello --from 2.0.0"));
        await host.RefusesAsync("module rollback hello --from 1.0.0", null, "keeps no version before hello 1.0.0");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    [Fact]
    public async Task A_package_that_reuses_the_number_of_the_kept_version_is_never_confused_with_it()
    {
        await using var host = await StartAsync();
        var failing = host.Package("1.0.0", more: "def serve(self): 1 / 0");
        await host.RefusesAsync("module upgrade --watch-seconds 600", failing, "2.0.0 was restored");
        Assert.Matches("from 2.0.0 to 1.0.0 and runs", await host.AskAsync("module rollback hello --from 2.0.0"));

        await host.AskAsync("module upgrade", host.Package("2.0.0"));
        await host.AskAsync("module upgrade", host.Package("1.0.0", more: "@CLIReadCommand('b')\n    def b(self): return 0, 'yes', ''"));
        await host.AskAsync("module upgrade", host.Package("3.0.0"));
        await host.AskAsync("module rollback hello --from 3.0.0");

        Assert.Equal("yes", await host.AskAsync("b"));
    }

    [Fact]
    public async Task After_an_automatic_rollback_only_naming_the_restored_version_goes_further_back()
    {
        await using var host = await StartAsync();
        var failing = host.Package("3.0.0", more: "def serve(self): 1 / 0");
        await host.RefusesAsync("module upgrade hello --watch-seconds 600", failing, "2.0.0 was restored");

        Assert.Matches("already rolled back to 2.0.0; nothing was changed", await host.AskAsync("module rollback hello --from 3.0.0"));

        Assert.Equal("2.0.0", await host.AskAsync("hello"));
        Assert.Matches("from 2.0.0 to 1.0.0", await host.AskAsync("module rollback hello --from 2.0.0"));
    }

    [Fact]
    public async Task A_rollback_during_an_automatic_one_changes_nothing()
    {
        await using var host = await StartAsync();
        var hold = Path.Combine(host.Test.Folder, "hold");
        var failing = host.Package("3.0.0", more: $"def serve(self): open('{hold}', 'w').close(); 1 / 0");
        var upgrade = host.SayAsync("module upgrade hello --watch-seconds 600", failing);
        await Eventually.SeeAsync(() => File.Exists($"{hold}.seen"), static exists => exists, "restoring", CancellationToken.None);

        var rollback = host.AskAsync("module rollback hello --from 3.0.0");
        File.Delete(hold);

        Assert.Matches("already rolled back to 2.0.0", await rollback);
        Assert.False((await upgrade).IsSuccess);
        Assert.Equal("2.0.0", await host.AskAsync("hello"));
    }

    /// <summary>Version 2 does not finish loading while the file <c>hold</c> exists.</summary>
    private static async Task<PackageHost> StartAsync()
    {
        var host = await PackageHost.StartAsync();
        var hold = Path.Combine(host.Test.Folder, "hold");
        var pause = $"while __import__('os').path.exists('{hold}'): open('{hold}.seen', 'w').close(); __import__('time').sleep(0.01)";
        await host.AskAsync("module install", host.Package("1.0.0"));
        await host.AskAsync("module upgrade hello", host.Package("2.0.0", more: pause));
        return host;
    }
}
