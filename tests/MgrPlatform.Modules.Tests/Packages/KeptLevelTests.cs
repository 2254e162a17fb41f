using System.Text.Json.Nodes;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Storage;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>Code whose manifest names no level keeps the level of the code that it replaces.</summary>
[Trait("tier", "slow")]
public sealed class KeptLevelTests
{
    private const string Key = "mgr/.kept-levels/hello";
    private const string Record = """{"format":1,"level":"0.7"}""";
    private const string Named = """ "level": "0.7" """;
    private const string Unnamed = TestManifest.NoLevel;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_upgrade_keeps_the_level_also_after_a_failover_and_a_removal()
    {
        await using var first = await PackageHost.StartAsync();
        await first.AskAsync("module install", first.Package("1.0.0", fields: Named));

        var result = await first.SayAsync("module upgrade hello", first.Package("2.0.0", fields: Unnamed));

        Assert.Equal((0, "", "0.7"), (result.Code, result.Status, await LevelAsync(first)));
        await UntilRecordedAsync(first);
        await using var second = await PackageHost.StartAsync(first);
        Assert.Equal("0.7", await LevelAsync(second));
        await second.AskAsync("module remove hello");
        await second.AskAsync("module install", second.Package("3.0.0", fields: Unnamed));
        Assert.Equal("0.7", await LevelAsync(second));
    }

    [Fact]
    public async Task An_upgrade_and_a_rollback_report_the_level_that_they_change()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", fields: Unnamed));

        var upgrade = await host.SayAsync("module upgrade hello", host.Package("2.0.0", fields: Named));
        await UntilRecordedAsync(host);
        var rollback = await host.SayAsync("module rollback hello");

        Assert.Equal("note: the module's level changes from 0.6 to 0.7", upgrade.Status);
        Assert.Equal("note: the module's level changes from 0.7 to 0.6", rollback.Status);
        Assert.Equal("0.6", await LevelAsync(host));
    }

    [Fact]
    public async Task A_directory_keeps_its_level_during_a_monitor_outage_and_after_a_failover()
    {
        await using var first = await PackageHost.StartAsync(prepare: static path => TestPackage.WriteFolder(path, "1", fields: Named));
        first.Test.Backend.IsStoreDown = true;
        first.Test.Backend.Enable("hello");
        await first.Test.UntilRunningAsync("hello");

        first.Test.WriteFile("hello", "plugin.json", $$"""{"name": "hello", "version": "2", "language": "python" {{Unnamed}} }""");
        Assert.Null(await first.Test.Host.ReloadAsync("hello", Token));

        Assert.Equal("0.7", await LevelAsync(first));
        first.Test.Backend.IsStoreDown = false;
        await UntilRecordedAsync(first);
        await using var second = await PackageHost.StartAsync(first, static path => TestPackage.WriteFolder(path, "2", fields: Unnamed));
        Assert.Equal("0.7", await LevelAsync(second));
    }

    [Fact]
    public async Task The_installed_version_is_accepted_again_only_with_the_same_files_and_level()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("0.9.0", fields: Unnamed));
        await host.AskAsync("module upgrade hello", host.Package("1.0.0", fields: """ "$schema": "urn:mgrp:level:0.7" """));
        var repacked = host.Package("1.0.0", fields: Unnamed);

        Assert.Matches("is installed already", await host.AskAsync("module upgrade hello --dry-run", repacked));
        Assert.Equal("hello 1.0.0 was installed already and runs", await host.AskAsync("module install", repacked));
        Assert.Equal("0.7", await LevelAsync(host));

        const string Refusal = "a different package of hello 1.0.0";
        await host.RefusesAsync("module upgrade hello", host.Package("1.0.0", more: "pass", fields: Unnamed), Refusal);
        await host.RefusesAsync("module upgrade hello", host.Package("1.0.0", fields: """ "level": "0.6" """), Refusal);
        await host.RefusesAsync("module upgrade hello", host.Package("1.0.0", fields: $$""" "sandbox": {} {{Unnamed}}"""), Refusal);
        Assert.Matches("from 1.0.0 to 0.9.0", await host.AskAsync("module rollback hello"));
    }

    [Fact]
    public void A_stored_installation_has_the_level_of_each_package()
    {
        var sample = JsonNode.Parse(File.ReadAllText(RepositoryFolder.File("tests/assets/packages/records-kept-level.json")))!.AsObject();
        var keys = KeySnapshot.Of(sample.ToDictionary(static pair => pair.Key, static pair => (string)pair.Value!));

        Assert.Equal(["0.7", null], new PackageRecords(keys).Find("hello")!.Packages.Select(static package => package.Level));
        Assert.Equal("0.7", KeptLevel.Find("hello", loaded: null, keys));
    }

    private static Task UntilRecordedAsync(PackageHost host) =>
        host.Test.Backend.UntilAsync(static backend => backend.Store.GetValueOrDefault(Key) == Record, "recorded", Eventually.Limit);

    private static async Task<string?> LevelAsync(PackageHost host)
    {
        await host.Test.UntilRunningAsync("hello");
        return (string?)JsonNode.Parse(await host.AskAsync("module info hello --format json"))!["level"];
    }
}
