using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>A client resends its command with the same ID after a failover. The simulation's scripts cover upgrades.</summary>
[Trait("tier", "slow")]
public sealed class ResentCommandTests
{
    [Fact]
    public async Task An_installation_and_a_removal_each_run_once()
    {
        await using var first = await PackageHost.StartAsync();
        var package = first.Package("1.0.0");
        await first.SayAsync("module install", package, id: "4100.1");
        await first.SayAsync("module remove hello", id: "4101.1");
        await using var second = await PackageHost.StartAsync(first);

        var installation = await second.SayAsync("module install", package, id: "4100.1");
        Assert.Equal(-Errno.Stale, installation.Code);
        Assert.EndsWith("hello has since been removed", installation.Status, StringComparison.Ordinal);

        Assert.True((await second.SayAsync("module install", package, id: "4102.1")).IsSuccess);
        Assert.True((await second.SayAsync("module remove hello", id: "4101.1")).IsSuccess);
        Assert.Equal("1.0.0", await second.AskAsync("hello"));
    }

    [Fact]
    public void The_stored_samples_are_read()
    {
        var sample = JsonNode.Parse(File.ReadAllText(RepositoryFolder.File("tests/assets/packages/records-requests.json")))!.AsObject();
        var records = new PackageRecords(KeySnapshot.Of(sample.ToDictionary(static pair => pair.Key, static pair => (string)pair.Value!)));

        Assert.True(records.HasRun("hello", "00000000000000a1"));
        Assert.False(records.HasRun("hello", "00000000000000a2")); // That removal was interrupted.
        Assert.True(records.HasRun("gone", "00000000000000b1"));
    }
}
