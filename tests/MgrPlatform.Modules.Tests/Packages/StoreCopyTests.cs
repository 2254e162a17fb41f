using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>The copy that is made before a migration, and the commands that restore, export and import a store.</summary>
[Trait("tier", "slow")]
public sealed class StoreCopyTests
{
    private const string Old = "city=Zürich";
    private const string Moves =
        "def migrate_store(self, old): self.set_store('town', self.get_store('city')); self.set_store('city', None)";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Moves + "; 1 / 0")]
    [InlineData(Moves + "; __import__('os')._exit(3)")]
    [InlineData(Moves + "\n    def serve(self): 1 / 0")]
    public async Task A_failed_upgrade_leaves_the_previous_version_running_on_its_own_data(string code)
    {
        await using var host = await StartAsync();

        await host.RefusesAsync(
            "module upgrade hello --watch-seconds 600", Second(host, code), "1.0.0 was restored with its data and runs");

        Assert.Equal(("1.0.0", 1, Old), await StateAsync(host));
    }

    [Fact]
    public async Task Only_an_operator_gives_up_what_the_new_version_has_stored_and_it_is_kept_as_a_copy()
    {
        await using var host = await StartAsync();
        var second = Second(host, Moves + "\n    def serve(self): self.set_store('new', 'yes'); 1 / 0");
        await host.RefusesAsync("module upgrade hello --watch-seconds 600", second, "module rollback hello --restore-data");
        await host.RefusesAsync("module rollback hello --from 2.0.0", null, "--restore-data to restore its copy (version 1, 1 key(s)");
        await host.RefusesAsync("module rollback hello --from 2.0.0", null, "which reverts 3 key(s)");

        var rollback = await host.SayAsync("module rollback hello --restore-data --from 2.0.0");

        Assert.Matches("to 1.0.0 and runs", rollback.OutputText);
        Assert.Contains("which reverts 3 key(s)", rollback.Status, StringComparison.Ordinal);

        Assert.Equal(("1.0.0", 1, Old), await StateAsync(host));
        var newer = await ExportAsync(host, " --copy 1");
        Assert.Equal((2, "new town"), (newer.StoreVersion, string.Join(' ', newer.Values.Keys.Order())));
        await host.AskAsync("module upgrade hello", Second(host, Moves));
        Assert.Equal(2, (await ExportAsync(host, " --copy 2")).StoreVersion);
    }

    [Fact]
    public async Task A_rollback_of_an_unfinished_migration_needs_no_flag()
    {
        await using var host = await StartAsync();
        await host.RefusesAsync("module upgrade hello", Second(host, Moves + "; 1 / 0"), "has not finished");

        await host.AskAsync("module rollback hello --from 2.0.0");

        Assert.Equal(("1.0.0", 1, Old), await StateAsync(host));
    }

    [Fact]
    public async Task A_wait_that_ends_with_a_failed_migration_does_not_advise_trying_again()
    {
        await using var host = await StartAsync();
        await host.RefusesAsync("module upgrade hello", Second(host, Moves + "; 1 / 0"), "has not finished");

        await host.RefusesAsync("module wait hello", null, "module 'hello' has failed (the migration of its stored data failed");
    }

    [Fact]
    public async Task A_damaged_copy_is_refused_while_the_new_version_still_runs()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", Second(host, Moves));
        host.Pieces[CopyPieces(host).Single()] = [1, 2, 3];

        await host.RefusesAsync("module rollback hello --restore-data --from 2.0.0", null, "is damaged");

        Assert.Equal(("2.0.0", 2, "town=Zürich"), await StateAsync(host));
    }

    [Fact]
    public async Task A_store_above_the_limit_is_migrated_only_if_the_copy_is_waived()
    {
        await using var host = await StartAsync(maxCopyBytes: 5);
        var second = Second(host, Moves);

        await host.RefusesAsync("module upgrade hello --dry-run", second, "add --no-data-copy");
        await host.RefusesAsync("module upgrade hello", second, "add --no-data-copy");
        Assert.Equal(("1.0.0", 1, Old), await StateAsync(host));
        await host.AskAsync("module upgrade hello --no-data-copy", second);

        Assert.Equal(("2.0.0", 2, "town=Zürich"), await StateAsync(host));
        await host.RefusesAsync("module rollback hello --restore-data --from 2.0.0", null, "no copy of the data has version 1");
    }

    [Theory]
    [InlineData(" --no-data-copy", "")]
    [InlineData("", " --no-data-copy")]
    public async Task A_rollback_to_a_later_store_version_skips_the_copy_only_with_its_own_flag(string upgradeFlag, string rollbackFlag)
    {
        await using var host = await StartAsync();
        await host.AskAsync($"module upgrade hello{upgradeFlag}", Second(host, Moves));
        await host.AskAsync("module upgrade hello --force", host.Package("1.0.0"));
        var before = Copies(host).Length;

        await host.AskAsync($"module rollback hello --grant{rollbackFlag} --from 1.0.0");

        Assert.Equal(rollbackFlag.Length == 0 ? before + 1 : before, Copies(host).Length);
    }

    [Fact]
    public async Task A_migration_that_keeps_writing_outlasts_the_start_timeout()
    {
        await using var host = await StartAsync();
        const string Slow = """
            def migrate_store(self, old):
                    time = __import__('time'); end = time.monotonic() + 11
                    while time.monotonic() < end: self.set_store('city', str(time.monotonic())); time.sleep(0.2)
            """;

        await host.AskAsync("module upgrade hello", Second(host, Slow, """, "limits": {"start_timeout_s": 10}"""));

        Assert.Equal(0, host.Test.Module("hello").Restarts);
    }

    [Fact]
    public async Task An_import_replaces_the_store_of_a_running_module_and_is_migrated()
    {
        await using var host = await StartAsync();
        host.Test.Backend.SetStore(["mgr/.secrets/hello/token"], """{"format":1,"value":"hidden","time":"2026-01-01T00:00:00Z"}""");
        var file = (await host.SayAsync("module export hello")).Output.ToArray();
        Assert.DoesNotContain("hidden", Encoding.UTF8.GetString(file), StringComparison.Ordinal);
        await host.AskAsync("module upgrade hello", Second(host, Moves + "\n    def shutdown(self): self.set_store('stopped', 'yes')"));
        host.Test.Backend.SetStore(["mgr/hello/town", "mgr/hello/extra"], "later");

        var reply = await host.AskAsync("module import hello", file);

        Assert.Equal("1 key(s) of version 1 were imported; hello was reloaded and runs", reply);
        Assert.Equal(("2.0.0", 2, "town=Zürich"), await StateAsync(host));
        Assert.Equal(["extra", "stopped", "town"], (await ExportAsync(host, " --copy 2")).Values.Keys.Order());
    }

    [Fact]
    public async Task Imports_do_not_displace_the_copy_that_a_rollback_needs()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", Second(host, Moves));
        var file = (await ExportAsync(host)).ToBytes();
        for (var import = 0; import < StoreCopyRecord.MaxCopies; import++)
        {
            host.Test.Backend.SetStore(["mgr/hello/extra"], $"{import}");
            await host.AskAsync("module import hello", file);
        }

        await host.AskAsync("module rollback hello --restore-data --from 2.0.0");

        Assert.Equal(("1.0.0", 1, Old), await StateAsync(host));
    }

    [Fact]
    public async Task A_rollback_reports_that_it_had_no_data_to_restore()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", host.Package("1.1.0"));

        var result = await host.SayAsync("module rollback hello --restore-data --from 1.1.0");

        Assert.Contains("--restore-data has no effect", result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repeated_rollback_reports_that_it_restores_no_data()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", Second(host, Moves));
        await host.AskAsync("module rollback hello --force --from 2.0.0");

        var result = await host.SayAsync("module rollback hello --restore-data --from 2.0.0");

        Assert.Contains("--restore-data has no effect", result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rollback_warns_of_a_copy_that_is_older_than_the_last_migration()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", Second(host, Moves));
        var first = await host.SayAsync("module rollback hello --restore-data --from 2.0.0");
        Assert.DoesNotContain("older", first.Status, StringComparison.Ordinal);
        await host.AskAsync("module upgrade hello --no-data-copy", Second(host, Moves));

        var result = await host.SayAsync("module rollback hello --restore-data --from 2.0.0");

        Assert.Contains("warning: that copy may be older than the last migration", result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_import_that_could_not_finish_or_start_changes_nothing()
    {
        await using var host = await StartAsync();
        var present = await ExportAsync(host);
        var large = present with { Values = new Dictionary<string, byte[]> { ["big"] = new byte[70_000] } };
        host.Refuse = static (_, length) => length > 65_536 ? Errno.FileTooBig : 0;

        await host.RefusesAsync("module import hello", null, "-i FILE");
        await host.RefusesAsync("module import hello", (present with { Module = "other" }).ToBytes(), "the data of 'other'");
        await host.RefusesAsync("module import hello", (present with { StoreVersion = 2 }).ToBytes(), "use a later version of the module");
        await host.RefusesAsync("module import hello", large.ToBytes(), "'big' has 70000 bytes");
        await host.RefusesAsync("module export helo", null, "there is no module 'helo'");

        Assert.Equal(("1.0.0", 1, Old), await StateAsync(host));
    }

    [Theory]
    [InlineData("mgr/")]
    [InlineData("mgr/hello/")]
    public async Task A_purge_on_a_full_disk_fails_with_ENOSPC_and_can_be_repeated(string refused)
    {
        await using var host = await PackageHost.StartAsync();
        await host.Test.Backend.SetStoreAsync("mgr/hello/city", "a", Token);
        host.Test.Backend.FullPrefix = refused;
        Assert.Equal(-Errno.NoSpace, (await host.SayAsync("module purge hello --yes-i-really-mean-it")).Code);

        host.Test.Backend.FullPrefix = null;
        await host.AskAsync("module purge hello --yes-i-really-mean-it");
        Assert.Empty(host.Test.Backend.Store.Below("mgr/hello/"));
    }

    [Fact]
    public async Task A_module_that_is_not_installed_takes_an_import_and_a_purge_deletes_its_copies()
    {
        await using var host = await PackageHost.StartAsync();
        StoreExport Data(string city) =>
            new("hello", 1, null, null, new Dictionary<string, byte[]> { ["city"] = Encoding.UTF8.GetBytes(city) });

        foreach (var city in (string[])["a", "b", "c", "d", "e"])
        {
            await host.AskAsync("module import hello", Data(city).ToBytes());
        }

        Assert.Equal(Data("e").ToBytes(), (await host.SayAsync("module export hello")).Output.ToArray());
        await Eventually.SeeAsync(() => CopyPieces(host).Count(), static count => count == StoreCopyRecord.MaxCopies, "swept", Token);
        host.Listings.Clear();
        await host.AskAsync("module purge hello --yes-i-really-mean-it");
        Assert.Empty(CopyPieces(host));
        Assert.Equal([$"{StoreCopies.PiecePrefix}hello/"], host.Listings);
        Assert.Equal(
            ["mgr/.purges/hello"], host.Test.Backend.Store.Keys.Where(static key => key.Contains("hello", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_interrupted_import_is_reported_at_once_and_its_half_is_not_kept_as_a_copy()
    {
        var first = await PackageHost.StartAsync();
        Dictionary<string, byte[]> values = new() { ["city"] = [.. "Oslo"u8], ["photo"] = [0xff] };
        var file = new StoreExport("hello", 1, null, null, values).ToBytes();
        first.Refuse = static (key, _) => key == "mgr/hello/photo" ? Errno.InputOutput : 0;
        await using (first)
        {
            await first.RefusesAsync("module import hello", file, "data could not be replaced").WaitAsync(Eventually.Limit, Token);
            Assert.Equal("Oslo", first.Test.Backend.Store["mgr/hello/city"]);
        }

        await using var next = await PackageHost.StartAsync(first);

        await Eventually.SeeAsync(() => PendingChange.Find(next.Test.Backend.Store, "hello"), static left => left is null, "done", Token);
        Assert.Equal(values["photo"], next.Pieces["mgr/hello/photo"]);
        Assert.Empty(Copies(next));
    }

    /// <summary>The records and the piece are stored samples of format 1.</summary>
    [Fact]
    public async Task The_next_manager_finishes_an_interrupted_restore_before_the_module_starts()
    {
        const string Copy = """
            {"upload":"1800000000-0a1b2c3d","pieces":1,"sha256":"66ea0bd88e6fce8424472d450d915a7b838d5486301ee92b848071adbdab6fc0",
             "store_version":1,"keys":1,"time":"2027-01-15T08:00:00+00:00","reason":"before the migration to version 2"}
            """;
        var first = await StartAsync();
        await first.DisposeAsync();
        first.Pieces[$"{StoreCopies.PiecePrefix}hello/1800000000-0a1b2c3d/0"] = Convert.FromBase64String(
            "H4sIAAAAAAACA6tWSssvyk0sUbIy1FFKzUvOT8nMS49PzkhNzlayUjq851HTmgvTlHSUcvNTSnNSgUIZqTk5+UCB4pL8otT4stSi"
                + "4sz8PLDussSc0tRiJatqpeTMkkqgUv9ioMraWgCcX0vkYwAAAA==");
        first.Test.Backend.SetStore(["mgr/.store-copies/hello"], $$"""{"format":1,"copies":[{{Copy}}],"waived_for":3}""");
        first.Test.Backend.SetStore(["mgr/.store-versions/hello"], """{"format":1,"version":2,"copy":"1800000000-0a1b2c3d"}""");
        first.Test.Backend.SetStore(
            ["mgr/.changes/hello/7-a"], $$"""{"format":1,"id":"7-a","options":{"log_level":"debug"},"data":{{Copy}},"skips_copy":false}""");
        first.Test.Backend.SetStore(["mgr/hello/town"], "half");

        await using var next = await PackageHost.StartAsync(first);

        await next.Test.UntilAsync("hello", static status => status.State == ModuleState.Running, "running");
        Assert.Equal(("1.0.0", 1, "city=Oslo"), await StateAsync(next));
        Assert.Equal(("debug", 1), (next.Test.Backend.Options["mgr/hello/log_level"], next.Test.Module("hello").Runs));
    }

    [Fact]
    public async Task From_level_0_9_a_constructors_write_before_the_migration_fails_instead_of_being_dropped()
    {
        await using var host = await StartAsync();
        var second = Second(host, Moves + "\n    def __init__(self, *a): super().__init__(*a); self.set_store('town', 'default')");

        await host.RefusesAsync("module upgrade hello", second, "'town' cannot be written before the stored data is migrated");

        Assert.Equal(("1.0.0", 1, Old), await StateAsync(host));
    }

    private static async Task<PackageHost> StartAsync(long? maxCopyBytes = null)
    {
        var host = await PackageHost.StartAsync(maxCopyBytes: maxCopyBytes);
        await host.AskAsync("module install", host.Package("1.0.0"));
        host.Test.Backend.SetStore(["mgr/hello/city"], "Zürich");
        return host;
    }

    private static byte[] Second(PackageHost host, string code, string fields = "") => host.Package(
        "2.0.0", more: code, fields: $$""" "store_version": 2, "capabilities": {"store": ["*"]} {{fields}}""");

    private static StoreCopy[] Copies(PackageHost host) => StoreCopyRecord.Of(host.Test.Backend.Store, "hello").Copies;

    private static IEnumerable<string> CopyPieces(PackageHost host) =>
        host.Pieces.Keys.Where(static key => key.StartsWith(StoreCopies.PiecePrefix, StringComparison.Ordinal));

    private static async Task<StoreExport> ExportAsync(PackageHost host, string arguments = "") =>
        StoreExport.Parse(Encoding.UTF8.GetBytes(await host.AskAsync($"module export hello{arguments}")));

    /// <returns>The version of the running code, that of the data, and the data.</returns>
    private static async Task<(string Code, int Version, string Data)> StateAsync(PackageHost host) => (
        await host.AskAsync("hello"),
        (int)JsonNode.Parse(await host.AskAsync("module info hello"))!["store_version"]!,
        string.Join(' ', host.Test.Backend.Store.Below("mgr/hello/").Select(static pair => $"{pair.Key}={pair.Value}")));
}
