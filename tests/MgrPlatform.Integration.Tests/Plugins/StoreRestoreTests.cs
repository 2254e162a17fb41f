using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>Copies of a module's store in mgrp's monitors and in a sidecar's own store.</summary>
[Trait("tier", "slow")]
public sealed class StoreRestoreTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_migration_is_undone_byte_for_byte_with_its_options(bool isSidecar)
    {
        await using var cluster = await InProcessCluster.StartAsync(static options => options with { HasBundledModules = false });
        await using var sidecar = isSidecar
            ? await DevPrompt.StartAsync(
                Mgrp.StartInfo(cluster.Folder, "sidecar", "--dir", "side", "-c", cluster.Dev.Directory.Conf), Token)
            : null;
        Dictionary<string, byte[]> values = new() { ["city"] = "Zürich"u8.ToArray(), ["raw"] = [0xff, 0x00, 0xc3], ["empty"] = [] };
        var original = new StoreExport("hello", 1, null, null, values).ToBytes();
        var file = Path.Combine(cluster.Folder, "data.json");
        await File.WriteAllBytesAsync(file, original, Token);
        var broken = TestPackage.Make(
            cluster.Folder,
            "2.0.0",
            more: "def migrate_store(self, old): [self.set_store(key, 'half') for key in ('city', 'raw', 'new')]; 1 / 0",
            fields: """ "store_version": 2, "capabilities": {"store": ["*"]} """);
        Assert.Equal(0, (await CephAsync($"module import hello -i {file}")).ExitCode);
        Assert.Equal(0, (await CephAsync($"module install --grant -i {TestPackage.Make(cluster.Folder, "1.0.0")}")).ExitCode);

        var upgrade = await CephAsync($"module upgrade hello --grant -i {broken} --option log_level=debug");

        Assert.Contains("hello 1.0.0 was restored with its data and runs", upgrade.Error, StringComparison.Ordinal);
        await CephAsync($"module export hello -o {file}.after");
        Assert.Equal(original, await File.ReadAllBytesAsync($"{file}.after", Token));
        Assert.Equal("", (await CephAsync("config get mgr mgr/hello/log_level")).Output.Trim());

        Task<ToolRun> CephAsync(string words) => cluster.MgrpCephAsync((isSidecar ? $"--dir side {words}" : words).Split(' '));
    }
}
