using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>The packages and records in tests/assets/packages, which clusters have stored and later versions must read.</summary>
public sealed class StoredSampleTests
{
    private static readonly string Folder = RepositoryFolder.File("tests/assets/packages");

    [Fact]
    [Trait("tier", "slow")]
    public async Task Packages_that_mgrp_0_2_has_installed_run_unchanged()
    {
        var records = Read("records-0.2.0.json");
        await using var host = await PackageHost.StartAsync();
        host.Test.Backend.Publish("osd_map", """{"epoch": 1, "osds": [{"osd": 0, "up": 1}]}""");
        foreach (var module in (string[])["old_py", "old_js"])
        {
            var stored = new PackageRecords(KeySnapshot.Of(records)).Find(module)!.Current;
            var package = await File.ReadAllBytesAsync($"{Folder}/{module}-0.1.0.mgrp", TestContext.Current.CancellationToken);
            host.Pieces[$"{PackageStore.PiecePrefix}{stored.Upload}/0"] = package;
            var key = PackageRecords.ModulePrefix + module;
            await host.Test.Backend.SetStoreAsync(key, records[key], TestContext.Current.CancellationToken);
            host.Test.Backend.Enable(module);

            await host.Test.UntilRunningAsync(module);

            Assert.Contains("Ada", await host.AskAsync($"{module} Ada"), StringComparison.Ordinal);
            Assert.Contains("was installed already and runs", await host.AskAsync("module install", package), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_copy_of_a_record_under_another_name_does_not_keep_the_package_from_its_module()
    {
        const string Key = PackageRecords.ModulePrefix + "old_py";
        var records = Read("records-0.2.0.json");
        await using var host = await PackageHost.StartAsync();
        var upload = JsonNode.Parse(records[Key])!["current"]!["upload"];
        host.Pieces[$"{PackageStore.PiecePrefix}{upload}/0"] =
            await File.ReadAllBytesAsync($"{Folder}/old_py-0.1.0.mgrp", TestContext.Current.CancellationToken);

        host.Test.Backend.SetStore([PackageRecords.ModulePrefix + "backup", Key], records[Key]);
        host.Test.Backend.Enable("old_py");

        Assert.Equal("0.1.0", (await host.Test.UntilRunningAsync("old_py")).Version);
    }

    [Fact]
    public void A_record_with_a_pending_watch_keeps_three_packages()
    {
        var record = new PackageRecords(KeySnapshot.Of(Read("records-0.3.0.json"))).Find("hello")!;

        Assert.Equal(["3.0.0", "2.0.0", "1.0.0"], record.Packages.Select(static package => package.Version));
        Assert.Equal(new PendingWatch("5f1c0a9be2d47c36", 5, record.Watch!.Older), record.Watch);
    }

    [Fact]
    public void A_pending_watch_keeps_the_schedules_that_were_already_failing()
    {
        var records = Read("records-failing-schedules.json");

        var record = new PackageRecords(KeySnapshot.Of(records)).Find("hello")!;

        Assert.Equal("check report", record.Watch!.FailingSchedules);
        Assert.Equal(records.Values.Single(), PackageRecords.Installations.Encode(record));
    }

    [Fact]
    public void Each_package_of_a_record_keeps_its_default_for_held_changes()
    {
        var records = Read("records-held-changes.json");

        var record = new PackageRecords(KeySnapshot.Of(records)).Find("hello")!;

        Assert.Equal([true, null], record.Packages.Select(static package => package.FailsHeldChanges));
        Assert.Equal(records.Values.Single(), PackageRecords.Installations.Encode(record));
    }

    /// <summary>The output of <c>config-key dump</c>.</summary>
    private static Dictionary<string, string> Read(string file) => JsonNode.Parse(File.ReadAllText($"{Folder}/{file}"))!.AsObject()
        .ToDictionary(static pair => pair.Key, static pair => (string)pair.Value!);
}
