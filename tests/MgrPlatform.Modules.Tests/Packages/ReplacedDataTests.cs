using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>What becomes of the data that a rollback, an import or a purge replaces.</summary>
[Trait("tier", "slow")]
public sealed class ReplacedDataTests
{
    private const string Version = "mgr/.store-versions/hello";
    private const string Fails = "def migrate_store(self, old): self.set_store('moved', 'yes'); 1 / 0";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(" --restore-data")]
    [InlineData("")]
    public async Task Half_migrated_data_is_kept_and_its_rollback_needs_a_flag_only_if_outdated_code_began_the_migration(string flag)
    {
        await using var host = await StartAsync();
        await host.RefusesAsync("module upgrade hello", Second(host, Fails), "has not finished");
        if (flag.Length > 0)
        {
            var record = StoreVersionRecord.Records.Find(host.Test.Backend.Store, "hello").Value! with { AcceptsUndo = false };
            await StoreVersionRecord.Records.PutAsync(host.Test.Backend, "hello", record, Token);
            Assert.Equal(-Errno.PermissionDenied, (await host.SayAsync("module rollback hello --from 2.0.0")).Code);
        }

        await host.AskAsync($"module rollback hello{flag} --from 2.0.0");

        Assert.Equal("city", await KeysAsync(host));
        Assert.Equal(("city", "city moved"), (await KeysAsync(host, " --copy 1"), await KeysAsync(host, " --copy 2")));
        Assert.Matches(@"Copy 1: +version 1.*\s+Copy 2: +version 2", await host.AskAsync("module info hello --format plain"));
        var listed = JsonNode.Parse(await host.AskAsync("module info hello --format json"))!["store_copies"]!.AsArray();
        Assert.Equal([1, 2], listed.Select(static copy => (int)copy!["store_version"]!));
        var stored = new StoredData(host.Test.Backend.Store, "hello");
        Assert.Equal([(2, 2), (1, 1)], stored.Copies.Select(copy => (copy.StoreVersion, stored.NumberOf(copy))));
    }

    /// <summary>mgrp 0.9 makes this copy too.</summary>
    [Fact]
    public async Task The_result_of_a_finished_migration_is_copy_1_after_an_automatic_rollback()
    {
        const string Code = "def migrate_store(self, old): self.set_store('moved', 'yes')\n    def serve(self): 1 / 0";
        await using var host = await StartAsync();

        await host.RefusesAsync("module upgrade hello --watch-seconds 600", Second(host, Code), "was restored with its data");

        Assert.Equal(("city moved", "city"), (await KeysAsync(host, " --copy 1"), await KeysAsync(host, " --copy 2")));
    }

    [Fact]
    public async Task A_removal_does_not_undo_a_migration()
    {
        await using var host = await PackageHost.StartAsync(prepare: static plugins => TestPackage.WriteFolder(plugins, "1.0.0"));
        await host.RefusesAsync("module install", Second(host, Fails), "has not finished");

        await host.RefusesAsync("module remove hello", null, "repeat the command with --force");
    }

    [Fact]
    public void Leftovers_that_equal_a_needed_copy_are_needed_too()
    {
        var needed = new StoreCopy("1-a", Pieces: 1, "sum", StoreVersion: 2, Keys: 1, DateTimeOffset.UnixEpoch, "before an import");

        var record = new StoreCopyRecord(StoreCopyRecord.CurrentFormat, [needed]).With(needed with { Upload = "2-b", IsLeftover = true });

        Assert.False(Assert.Single(record.Copies).IsLeftover);
    }

    [Fact]
    public void An_additional_copy_of_equal_data_changes_no_number()
    {
        var copy = new StoreCopy("1-a", Pieces: 1, "a", StoreVersion: 2, Keys: 1, DateTimeOffset.UnixEpoch, "before an import");
        var record = new StoreCopyRecord(StoreCopyRecord.CurrentFormat, [copy with { Sha256 = "b" }, copy, copy with { Sha256 = "c" }]);

        record = record.With(copy with { Upload = "2-b", IsAdditional = true });

        Assert.Equal(["b", "a", "c"], record.InNumberOrder().Select(static each => each.Sha256));
    }

    [Fact]
    public async Task Failed_upgrades_evict_their_own_copies_and_name_them()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello", Second(host, "def migrate_store(self, old): self.set_store('precious', 'yes')"));
        await host.AskAsync("module rollback hello --restore-data --from 2.0.0");
        var reply = "";
        for (var attempt = 0; attempt < 3; attempt++)
        {
            host.Test.Backend.SetStore(["mgr/hello/city"], $"{attempt}");
            reply = (await host.SayAsync("module upgrade hello --watch-seconds 600", Second(host, Fails))).Status;
        }

        Assert.Equal("city", await KeysAsync(host, " --copy 1"));
        Assert.Equal("city precious", await KeysAsync(host, " --copy 2"));
        Assert.Equal("city moved", await KeysAsync(host, " --copy 4"));
        Assert.Matches("note: hello: a copy of its store was deleted .version 2, 2 key", reply);
        Assert.Equal(4, host.Test.Backend.ClusterLog.Count(static entry => $"{entry}".Contains("was deleted", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_resent_import_runs_once_also_on_the_next_manager_and_a_new_one_runs_again()
    {
        var first = await StartAsync();
        await first.SayAsync("module import hello", Export("town"), id: "4100.1");
        await first.DisposeAsync();
        await using var next = await PackageHost.StartAsync(first);
        next.Test.Backend.SetStore(["mgr/hello/later"], "yes");

        Assert.True((await next.SayAsync("module import hello", Export("town"), id: "4100.1")).IsSuccess);

        Assert.Equal("later town", await KeysAsync(next));
        await next.SayAsync("module import hello", Export("town"), id: "4101.1");
        Assert.Equal("town", await KeysAsync(next));
    }

    [Fact]
    public async Task An_import_into_a_plugin_directory_fails_if_its_migration_does()
    {
        const string Step = "def migrate_store(self, old): 1 / (self.get_store('bad') is None)";
        await using var host = await PackageHost.StartAsync(
            prepare: static plugins => TestPackage.WriteFolder(plugins, "2.0.0", Step, "\"store_version\": 2"));
        host.Test.Backend.Enable("hello");
        await host.AskAsync("module wait hello --seconds 0");

        Assert.Matches("hello was reloaded and runs$", await host.AskAsync("module import hello", Export("good")));
        await host.RefusesAsync("module import hello", Export("bad"), "to version 2 has not finished");
    }

    /// <summary>The record is the stored sample of format 2, which mgrp 0.8 and 0.9 refuse to start a module on.</summary>
    [Fact]
    public async Task Half_replaced_data_is_marked_and_no_code_starts_on_it()
    {
        const string Marked = """{"format":2,"version":1,"migrating_from":null}""";
        var first = await StartAsync();
        first.Refuse = static (key, _) => key == "mgr/hello/photo" ? Errno.InputOutput : 0;
        var file = new StoreExport("hello", 1, null, null, new Dictionary<string, byte[]> { ["photo"] = [0xff] }).ToBytes();
        await first.RefusesAsync("module import hello", file, "data could not be replaced");
        await first.DisposeAsync();
        Assert.Equal(Marked, first.Test.Backend.Store[Version]);
        await PendingChange.Records.RemoveAllAsync(first.Test.Backend, "hello", Token);

        await using var next = await PackageHost.StartAsync(first);

        await next.RefusesAsync("module wait hello", null, "its stored data is half replaced");
        await next.AskAsync("module import hello", Export("town"));
        Assert.Equal(("1.0.0", "city"), (await next.AskAsync("hello"), await KeysAsync(next, " --copy 1")));
    }

    /// <summary>These are stored samples of the members that 0.10.0 adds to the records of format 1.</summary>
    [Fact]
    public void The_added_members_of_the_records_are_read()
    {
        const string Copy = """
            {"upload":"1-a","pieces":1,"sha256":"00","store_version":1,"keys":1,"time":"2027-01-15T08:00:00+00:00","reason":"r",
             "was_restored":true,"is_leftover":true,"is_additional":true}
            """;
        var keys = KeySnapshot.Of(new Dictionary<string, string>
        {
            ["mgr/.store-copies/m"] = $$"""{"format":1,"copies":[{{Copy}}],"imports":["4100.1-00"]}""",
            ["mgr/.changes/m/7-a"] = """{"format":1,"id":"7-a","is_purge":true,"is_undo":true,"needed_no_copy":true,"request":"4100.2-00"}""",
            ["mgr/.packages/modules/m"] = $$"""
                {"format":1,"current":{"version":"2","sha256":"{{new string('a', 64)}}","upload":"1-a","pieces":1,"store_version":2},
                 "options":{"days":"7"},"rolled_back_from":"3"}
                """,
        });

        Assert.True(StoreCopyRecord.Of(keys, "m") is { Copies: [{ WasRestored: true, IsLeftover: true }], Imports: ["4100.1-00"] });
        Assert.True(StoreCopyRecord.Of(keys, "m").Copies[0].IsAdditional);
        Assert.True(PendingChange.Find(keys, "m") is { IsPurge: true, IsUndo: true, NeededNoCopy: true, Request: "4100.2-00" });
        var record = Modules.Runs.Packages.PackageRecords.Installations.Find(keys, "m").Value!;
        Assert.Equal((2, "7", "3"), (record.Current.StoreVersion, record.Options!["days"], record.RolledBackFrom));
    }

    private static async Task<PackageHost> StartAsync()
    {
        var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        host.Test.Backend.SetStore(["mgr/hello/city"], "Bern");
        return host;
    }

    private static byte[] Second(PackageHost host, string code) => host.Package(
        "2.0.0", more: code, fields: """ "store_version": 2, "capabilities": {"store": ["*"]} """);

    private static byte[] Export(string key) =>
        new StoreExport("hello", 1, null, null, new Dictionary<string, byte[]> { [key] = [.. "yes"u8] }).ToBytes();

    private static async Task<string> KeysAsync(PackageHost host, string arguments = "") => string.Join(
        ' ', StoreExport.Parse(Encoding.UTF8.GetBytes(await host.AskAsync($"module export hello{arguments}"))).Values.Keys.Order());
}
