using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>What the package commands do about the version of a module's stored data.</summary>
[Trait("tier", "slow")]
public sealed class StoreVersionTests
{
    private const string Key = "mgr/.store-versions/hello";
    private const string Steps = "mgr/hello/steps";
    private const string Step = "def migrate_store(self, old): self.set_store('steps', self.get_store('steps', '') + str(old))";
    private const string BrokenStep = "def migrate_store(self, old): raise ValueError('step broke')";
    private const string Conflict = "hello 1.0.0 has store_version 1, but the stored data has version 2";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_upgrade_that_migrates_is_announced_and_a_plain_rollback_is_refused()
    {
        await using var host = await StartAsync();
        var second = Package(host, 2);
        Assert.Matches(
            "from version 1 to 2, after making a copy.*\nDry run",
            await host.AskAsync("module upgrade hello --dry-run", second));
        Assert.True((bool?)JsonNode.Parse(await host.AskAsync("module upgrade hello --dry-run --format json", second))!["irreversible"]);

        Assert.Matches("^hello 2.0.0 has replaced 1.0.0 and runs", await host.AskAsync("module upgrade hello", second));
        Assert.Equal(("2.0.0", 2, "1"), await StateAsync(host));
        Assert.Matches("Stored data: +version 2\n", await host.AskAsync("module info hello --format plain"));

        await host.RefusesAsync("module rollback hello --from 2.0.0", null, Conflict);
        await host.RefusesAsync("module upgrade hello", host.Package("1.0.0"), Conflict);
        await host.RefusesAsync("module upgrade hello --dry-run", host.Package("1.0.0"), Conflict);
        Assert.Matches("to 1.0.0 and runs", await host.AskAsync("module rollback hello --force --from 2.0.0"));
        Assert.Equal(("1.0.0", 1, "1"), await StateAsync(host));
    }

    [Fact]
    public async Task A_failed_migration_without_a_copy_is_not_rolled_back_and_a_corrected_package_repeats_it()
    {
        await using var host = await StartAsync();

        var result = await host.SayAsync("module upgrade hello --watch-seconds 600 --no-data-copy", Package(host, 2, BrokenStep));

        const string Explanation = $"(?s)step broke.*not rolled back, because {Conflict}.*module rollback hello --force";
        Assert.False(result.IsSuccess);
        Assert.Matches(Explanation, result.Status);
        Assert.Matches(Explanation, host.Test.Logs("hello"));
        Assert.Matches(Explanation, string.Join('\n', host.Test.Backend.ClusterLog.Where(static entry => entry.Channel == "cluster")));
        await host.AskAsync("module upgrade hello", Package(host, 3));
        Assert.Equal(("3.0.0", 3, "1"), await StateAsync(host));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_failed_migration_fails_an_upgrade_that_is_not_watched()
    {
        await using var host = await StartAsync();

        await host.RefusesAsync("module upgrade hello", Package(host, 2, BrokenStep), "to version 2 has not finished");

        Assert.Matches("the migration from 1 has not finished", await host.AskAsync("module info hello --format plain"));
        await host.AskAsync("module rollback hello --force --from 2.0.0");
        Assert.Equal(("1.0.0", 1, null), await StateAsync(host));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_step_that_ends_during_a_forced_rollback_does_not_raise_the_version_again()
    {
        await using var host = await StartAsync();
        const string Waits = Step + "\n    def set_store(self, key, value):\n        super().set_store(key, value)"
            + "\n        while not self.get_store('go'): __import__('time').sleep(0.01)";
        var upgrade = host.SayAsync("module upgrade hello --watch-seconds 600", Package(host, 2, Waits));
        await host.Test.Backend.UntilAsync(static backend => backend.Store.ContainsKey(Steps), "in the step", Eventually.Limit);

        var rollback = host.AskAsync("module rollback hello --force --from 2.0.0");
        await Eventually.SeeAsync(
            () => host.Test.Host.FindAgent("hello")!.Snapshot.IsSuspending, static waits => waits, "waiting for the step", Token);
        host.Test.Backend.SetStore(["mgr/hello/go"], "yes");

        await rollback;
        Assert.False((await upgrade).IsSuccess);
        Assert.Equal(("1.0.0", 1, "1"), await StateAsync(host));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_next_manager_completes_a_forced_rollback_that_is_repeated()
    {
        var first = await StartAsync();
        await first.AskAsync("module upgrade hello", Package(first, 2));
        await first.AskAsync("module rollback hello --force --from 2.0.0");
        await first.DisposeAsync();
        first.Test.Backend.SetStore([Key], """{"format":1,"version":2}"""); // As if the manager had died before it lowered this.
        await using var next = await PackageHost.StartAsync(first);
        Assert.NotEqual(ModuleState.Running, next.Test.Module("hello").State);

        await next.AskAsync("module rollback hello --force --from 2.0.0");

        Assert.Equal(("1.0.0", 1, "1"), await StateAsync(next));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Forced_code_that_does_not_load_leaves_the_version_as_it_was()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", Package(host, 2));
        var loadsOnce = host.Package("1.1.0", more: $"open('{host.Test.Folder}/fuse', 'x').close()");

        await host.RefusesAsync("module upgrade hello --force", loadsOnce, "the previous version was restored");

        Assert.Equal(("2.0.0", 2, "1"), await StateAsync(host));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_version_outlasts_a_removal_but_not_a_purge()
    {
        await using var host = await PackageHost.StartAsync();
        Assert.DoesNotMatch("warning", await host.AskAsync("module install --dry-run", Package(host, 2)));
        await host.AskAsync("module install", Package(host, 2));
        await host.AskAsync("module remove hello");

        await host.RefusesAsync("module install", host.Package("1.0.0"), Conflict);
        await host.AskAsync("module install --force", host.Package("1.0.0"));

        Assert.Equal(("1.0.0", 1, "1"), await StateAsync(host));
        await host.AskAsync("module remove hello");
        await host.AskAsync("module purge hello --yes-i-really-mean-it");
        Assert.False(host.Test.Backend.Store.ContainsKey(Key));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_removal_that_uncovers_an_older_directory_needs_force()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "1.0.0"));
        await host.AskAsync("module install --observe", Package(host, 2));

        await host.RefusesAsync("module remove hello", null, Conflict);
        await host.AskAsync("module remove hello --force");

        Assert.Equal(("1.0.0", 1, "1"), await StateAsync(host));
    }

    [Fact]
    public async Task A_refused_removal_names_the_steps_that_return_to_the_copy()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "1.0.0"));
        host.Test.Backend.SetStore(["mgr/hello/city"], "Bern");
        await host.AskAsync("module install", Package(host, 2));
        await host.RefusesAsync("module remove hello", null, "save that with 'ceph module export hello --copy 1 -o FILE'");

        var copy = await host.AskAsync("module export hello --copy 1");
        host.Test.Backend.Disable("hello");
        await host.AskAsync("module remove hello --force");
        await host.AskAsync("module import hello", System.Text.Encoding.UTF8.GetBytes(copy));
        host.Test.Backend.Enable("hello");
        await host.AskAsync("module wait hello --seconds 0");

        Assert.Equal("1.0.0", await host.AskAsync("hello"));
        Assert.Equal(["city=Bern"], host.Test.Backend.Store.Below("mgr/hello/").Select(static pair => $"{pair.Key}={pair.Value}"));
    }

    [Fact]
    public async Task Force_does_not_replace_a_record_that_cannot_be_read()
    {
        await using var host = await PackageHost.StartAsync();
        host.Test.Backend.SetStore([Key], """{"format":3}""");

        await host.RefusesAsync("module install --force", Package(host, 2), $"{Key} has format 3");
    }

    [Fact]
    public async Task An_upgrade_names_a_standby_that_reports_a_problem_but_no_manager_that_has_left()
    {
        await using var host = await StartAsync();
        host.Test.Backend.Publish("mgr_map", """{"standbys": [{"name": "y", "available_modules": []}]}""");
        host.Test.Backend.SetStore(
            ["mgr/.packages/managers/y", "mgr/.packages/managers/z"], """{"format":1,"versions":{},"problems":{"hello":"disk full"}}""");

        var reply = await host.AskAsync("module upgrade hello", host.Package("1.1.0"));

        Assert.Matches("and runs\nwarning: the standby mgr.y .*: disk full$", reply);
    }

    [Fact]
    public async Task The_old_version_is_restored_if_a_constructor_fails_after_it_has_changed_the_cluster()
    {
        await using var host = await StartAsync();
        const string Constructor =
            "def __init__(self, *a): super().__init__(*a); self.mon_command({'prefix': 'osd set', 'key': 'noout'}); 1 / 0";
        var broken = host.Package("2.0.0", more: Constructor, fields: """ "store_version": 1, "capabilities": {"commands": ["osd"]} """);

        var result = await host.SayAsync("module upgrade hello --watch-seconds 0 --grant", broken);

        Assert.Contains("the previous version was restored", result.Status, StringComparison.Ordinal);
        Assert.Equal(("1.0.0", 1, null), await StateAsync(host));
    }

    [Fact]
    public async Task A_file_that_was_deleted_from_the_cache_is_fetched_again()
    {
        await using var host = await StartAsync();
        var before = host.Test.Module("hello");

        File.Delete(Path.Combine(before.Folder, "module.py"));

        await host.Test.UntilAsync("hello", status => status.CurrentRun > before.CurrentRun, "reloaded");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
    }

    private static async Task<PackageHost> StartAsync()
    {
        var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        return host;
    }

    private static byte[] Package(PackageHost host, int version, string step = Step) => host.Package(
        $"{version}.0.0", more: step, fields: $$""" "store_version": {{version}}, "capabilities": {"store": ["*"]} """);

    /// <returns>The version of the running code, that of the data, and the <c>from_version</c> of each step that has run.</returns>
    private static async Task<(string Code, int Data, string? Steps)> StateAsync(PackageHost host) => (
        await host.AskAsync("hello"),
        (int)JsonNode.Parse(await host.AskAsync("module info hello"))!["store_version"]!,
        host.Test.Backend.Store.GetValueOrDefault(Steps));
}
