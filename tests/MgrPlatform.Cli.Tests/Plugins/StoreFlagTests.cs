using System.Text;
using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>Every tool that starts a plugin can start it from an export.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
public sealed class StoreFlagTests : IDisposable
{
    private const string Migrated = "Zürich+Oslo";

    private const string Code = """
        import time
        from mgr_module import CLIReadCommand, MgrModule, Option
        class Module(MgrModule):
            MODULE_OPTIONS = [Option("delay", type="int", default=0)]
            def migrate_store(self, from_version):
                time.sleep(self.get_module_option("delay"))
                old = self.get_store("history")
                if old is not None:
                    self.set_store("samples/all", old.replace(",", "+"))
                    self.set_store("history", None)
            @CLIReadCommand("show")
            def show(self):
                return 0, self.get_store("samples/all", "nothing") + "\n", ""
        """;

    private static readonly string Snapshot = RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot");

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static StoreFlagTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    public StoreFlagTests()
    {
        Directory.CreateDirectory(Plugin);
        File.WriteAllText(Path.Combine(Plugin, "module.py"), Code);
        WriteManifest("*");
        WriteExport(version: 1, "history");
    }

    private string Plugin => Path.Combine(_folder, "m");

    private string Export => Path.Combine(_folder, "m.json");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Check_run_and_dev_migrate_the_exported_data()
    {
        var token = TestContext.Current.CancellationToken;
        Expect(0, "  store    migrated 1 key from version 1 to 2\n", await CheckAsync());
        Expect(0, Migrated, await RunAsync());

        var info = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), ["module", "dev", Plugin, "--store", Export]);
        info.WorkingDirectory = _folder;
        await using var dev = new RunningCommand(info);
        await dev.ExpectLineAsync("READY", token);
        await dev.TypeUntilAsync("show", Migrated, token);
        await dev.StopAsync(token);
    }

    [Fact]
    public async Task The_fixture_of_each_SDK_starts_on_the_migrated_data()
    {
        Require.Runtime("node");
        var python = $"""
            from mgrp_cluster import Cluster
            with Cluster("{Plugin}", store="{Export}") as cluster:
                print(cluster.ceph("show"))
            """;
        var script = $$"""
            import { Cluster } from '{{SdkDirectory.Of("javascript")}}/lib/testing/cluster.js';
            const cluster = await Cluster.start('m', { store: 'm.json' });
            console.log(await cluster.ceph('show'));
            await cluster.close();
            """;

        Expect(0, Migrated, await ToolRun.RunAsync(SdkDirectory.Of("python"), "python3", "-B", "-c", python));
        Expect(0, Migrated, await ToolRun.RunAsync(_folder, "node", "--input-type=module", "-e", script));
        await using var cluster = await Cluster.StartAsync(Plugin, new() { Store = Export });
        var after = StoreExport.Parse(Encoding.UTF8.GetBytes(await cluster.CephAsync("module export m")));
        Assert.Equal((2, "samples/all"), (after.StoreVersion, Assert.Single(after.Values).Key));
    }

    [Fact]
    public async Task A_key_that_is_denied_only_with_real_data_fails_the_start_also_late_in_the_migration()
    {
        WriteManifest("history");

        Expect(0, "runs", await ToolRun.RunMgrpAsync(_folder, "module", "check", Plugin));
        Expect(1, "samples/all", await CheckAsync("--option", "delay=8"));
        Expect(1, "samples/all", await RunAsync());
        var refusal = await Assert.ThrowsAsync<ClusterException>(() => Cluster.StartAsync(Plugin, new() { Store = Export }));
        Assert.Contains("samples/all", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_before_the_migration_fails_the_check()
    {
        const string Constructor = "\n    def __init__(self, *a): super().__init__(*a); self.set_store('a', 'b')";
        File.AppendAllText(Path.Combine(Plugin, "module.py"), Constructor);

        Expect(1, "'a' cannot be written before the stored data is migrated", await CheckAsync());
    }

    [Fact]
    public async Task Check_migrates_the_data_with_a_package()
    {
        Expect(0, "m-0.0.0.mgrp", await ToolRun.RunMgrpAsync(_folder, "module", "pack", Plugin, "--no-check"));
        Directory.Delete(Plugin, recursive: true);

        Expect(0, "migrated 1 key", await ToolRun.RunMgrpAsync(_folder, "module", "check", "m-0.0.0.mgrp", "--store", Export));

        File.WriteAllText(Path.Combine(_folder, "damaged.mgrp"), "text");
        var damaged = await ToolRun.RunMgrpAsync(_folder, "module", "check", "damaged.mgrp");
        Assert.NotEqual(0, damaged.ExitCode);
        Assert.Matches("^mgrp: .*package.*\n$", damaged.Error);
    }

    [Fact]
    public async Task Current_data_is_not_migrated_and_newer_data_is_refused()
    {
        WriteExport(version: 2, "samples/all");
        Expect(0, "imported 1 key of version 2; no migration was due", await CheckAsync());

        WriteExport(version: 3, "samples/all");
        Expect(1, "version 3", await CheckAsync());
    }

    [Fact]
    public async Task A_file_that_is_no_export_is_refused_with_its_name()
    {
        File.WriteAllText(Export, """{"mgr/m/history": "a,b"}""");
        Expect(ExitCode.Usage, $"--store {Export}: the file is the output of 'config-key dump'", await CheckAsync());

        File.Delete(Export);
        Expect(ExitCode.Usage, "is not a file", await RunAsync());
    }

    private static void Expect(int exitCode, string text, ToolRun run) =>
        Assert.True(run.ExitCode == exitCode && run.Everything.Contains(text, StringComparison.Ordinal), run.Everything);

    private Task<ToolRun> CheckAsync(params string[] options) =>
        ToolRun.RunMgrpAsync(_folder, ["module", "check", Plugin, "--store", Export, .. options]);

    private Task<ToolRun> RunAsync() =>
        ToolRun.RunMgrpAsync(_folder, "run", "--from", Snapshot, "--module", Plugin, "--store", Export, "show");

    private void WriteManifest(string keys) => File.WriteAllText(
        Path.Combine(Plugin, "plugin.json"),
        $$"""{"name": "m", "language": "python", "store_version": 2, "capabilities": {"store": ["{{keys}}"]} }""");

    private void WriteExport(int version, string key)
    {
        Dictionary<string, byte[]> values = new() { [key] = "Zürich,Oslo"u8.ToArray() };
        File.WriteAllBytes(Export, new StoreExport("m", version, null, null, values).ToBytes());
    }
}
