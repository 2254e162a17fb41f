using MgrPlatform.Commands;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>A migration begins or finishes while a rollback tries the older code.</summary>
[Trait("tier", "slow")]
public sealed class RollbackRaceTests
{
    private const string Migrates = """
        def serve(self): self.set_store('new', 'yes')
            def migrate_store(self, old):
                self.set_store('begun', 'yes')
                while not self.get_store('go'): __import__('time').sleep(0.01)
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_migration_that_begins_is_stopped_and_undone()
    {
        await using var host = await StartAsync();
        host.Test.Backend.Disable("hello");
        await host.AskAsync("module upgrade hello", Second(host));

        var result = await RollBackAroundAsync(host, async () =>
        {
            host.Test.Backend.Enable("hello");
            await UntilStoredAsync(host, "begun");
        });

        Assert.True(result.IsSuccess, result.Status);
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
        Assert.Empty(host.Test.Backend.Store.Below("mgr/hello/"));
    }

    [Fact]
    public async Task A_migration_that_finishes_makes_the_rollback_need_its_flag()
    {
        await using var host = await StartAsync();
        var upgrade = host.SayAsync("module upgrade hello", Second(host));
        await UntilStoredAsync(host, "begun");

        var result = await RollBackAroundAsync(host, async () =>
        {
            host.Test.Backend.SetStore(["mgr/hello/go"], "yes");
            await UntilStoredAsync(host, "new");
        });

        Assert.Contains("repeat the command with --restore-data", result.Status, StringComparison.Ordinal);
        Assert.True((await upgrade).IsSuccess);
        Assert.Equal("yes", host.Test.Backend.Store["mgr/hello/new"]);
        Assert.Equal("2.0.0", await host.AskAsync("hello"));
    }

    /// <summary>Installs a version that does not finish loading while the file <c>hold</c> exists.</summary>
    private static async Task<PackageHost> StartAsync()
    {
        var host = await PackageHost.StartAsync();
        var hold = HoldFile(host);
        var pause = $"while __import__('os').path.exists('{hold}'): open('{hold}.seen', 'w').close(); __import__('time').sleep(0.01)";
        await host.AskAsync("module install", host.Package("1.0.0", more: pause));
        return host;
    }

    private static async Task<CommandResult> RollBackAroundAsync(PackageHost host, Func<Task> meanwhile)
    {
        var hold = HoldFile(host);
        await File.WriteAllTextAsync(hold, "", Token);
        var rollback = host.SayAsync("module rollback hello --from 2.0.0");
        await Eventually.SeeAsync(() => File.Exists($"{hold}.seen"), static exists => exists, "loading", Token);
        await meanwhile();
        File.Delete(hold);
        return await rollback;
    }

    private static string HoldFile(PackageHost host) => Path.Combine(host.Test.Folder, "hold");

    private static byte[] Second(PackageHost host) =>
        host.Package("2.0.0", more: Migrates, fields: """ "store_version": 2, "capabilities": {"store": ["*"]} """);

    private static Task UntilStoredAsync(PackageHost host, string key) =>
        host.Test.Backend.UntilAsync(backend => backend.Store.ContainsKey($"mgr/hello/{key}"), key, Eventually.Limit);
}
