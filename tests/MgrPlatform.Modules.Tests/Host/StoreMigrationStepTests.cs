using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The migration step with real runners. Each module reports what it read from its store while it was loading.</summary>
public sealed class StoreMigrationStepTests
{
    private const string Key = "mgr/.store-versions/keeper";

    // Stored samples of format 1.
    private const string Unfinished = """{"format":1,"version":3,"migrating_from":2}""";
    private const string Finished = """{"format":1,"version":3,"migrating_from":null}""";
    private const string Undoable = """{"format":1,"version":3,"migrating_from":null,"accepts_undo":true}""";

    private const string Python = """
        from mgr_module import CLIReadCommand, MgrModule
        class Module(MgrModule):
            NOTIFY_TYPES = ['osd_map']
            def notify(self, kind, name): pass
            @CLIReadCommand('again')
            def again(self): return self.remote('keeper', 'migrate_store', 1)
            def __init__(self, *args):
                super().__init__(*args)
                self.seen = self.get_store('data', 'none')
            def migrate_store(self, from_version):
                if self.get_store('data') is None:
                    self.set_store('data', 'from %d' % from_version)
            @CLIReadCommand('seen')
            def show(self): return 0, self.seen, ''
        """;

    private const string Script = """
        import { defineModule } from 'mgrp';
        let seen;
        export default defineModule({
          load(mgr) { seen = mgr.store.get('data'); },
          migrateStore(from, mgr) { mgr.store.set('data', 'begun').then(() => mgr.store.set('data', `from ${from}`)); },
          commands: { seen: { desc: 'Show', perm: 'r', handler: () => seen } },
        });
        """;

    private const string CSharp = """
        using MgrPlatform.PluginSdk;
        public sealed class Keeper(ModuleHost host) : MgrModule
        {
            private readonly string _seen = host.Store.Get("data") ?? "none";
            [ModuleCommand("seen", Permission = "r")]
            public string Seen() => _seen;
            protected override Task MigrateStoreAsync(int from, CancellationToken ct) => Host.Store.SetAsync("data", $"from {from}", ct);
        }
        """;

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk"><Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" /></Project>
        """;

    public static IEnumerable<TheoryDataRow<string, string>> Runtimes =>
    [
        new("python", """ "isolation": "child" """),
        Full("python", """ "isolation": "shared" """),
        Full("javascript", """ "engine": "node" """),
        Full("javascript", """ "engine": "jint" """),
        Full("javascript", """ "isolation": "host" """),
        Full("dotnet", """ "isolation": "child" """),
        Full("dotnet", """ "isolation": "shared" """),
        Full("dotnet", """ "isolation": "host" """),
    ];

    [Theory]
    [MemberData(nameof(Runtimes))]
    public async Task An_unfinished_migration_is_repeated_and_the_module_then_loads_the_new_data(string language, string field)
    {
        await using var test = await StartAsync(language, $"{field}, \"store_version\": 3", Unfinished);

        Assert.Equal("from 2", (await test.CallAsync("seen")).OutputText.Trim());
        Assert.Equal((Undoable, 0), (test.Backend.Store[Key], test.Module("keeper").Restarts));
    }

    [Fact]
    public async Task Without_a_store_version_the_step_is_not_called()
    {
        await using var test = await StartAsync("python", fields: "", record: null);

        Assert.Equal("none", (await test.CallAsync("seen")).OutputText);
        Assert.False(test.Backend.Store.ContainsKey(Key));
    }

    [Fact]
    public async Task The_first_notifications_go_to_the_run_after_the_migration_and_no_module_can_repeat_the_step()
    {
        await using var test = await StartAsync("python", """ "store_version": 3 """, Unfinished);

        Assert.Empty(await test.Host.DeliverFirstNotificationsAsync("keeper", static _ => true, TestContext.Current.CancellationToken));
        Assert.Contains("only the host may run", (await test.CallAsync("again")).Status, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("def migrateStore", "no migration step")]
    [InlineData("def migrate_store(self, from_version): yield\n    def unused", "must not be a generator")]
    public async Task A_step_that_cannot_run_does_not_complete_the_migration(string definition, string error)
    {
        await using var test = await StartAsync("python", """ "store_version": 3 """, Finished);
        await test.CallAsync("seen");
        test.Backend.SetStore([Key], Unfinished);

        test.WriteFile("keeper", "module.py", Python.Replace("def migrate_store", definition, StringComparison.Ordinal));

        await test.UntilAsync("keeper", status => status.LastError.Contains(error, StringComparison.Ordinal), "refused");
        Assert.True(StoreVersionRecord.Records.Find(test.Backend.Store, "keeper").Value is { Version: 3, MigratingFrom: 2 });
    }

    [Fact]
    public async Task The_warning_about_a_failed_migration_clears_when_the_corrected_one_has_succeeded()
    {
        var token = TestContext.Current.CancellationToken;
        await using var test = await StartAsync("python", """ "store_version": 3 """, Finished);
        await test.CallAsync("seen");
        test.Backend.SetStore([Key], Unfinished);
        bool IsWarned() => test.Backend.Checks.Any(static check => check.Key == "MGR_MODULE_RESTARTED");

        test.WriteFile("keeper", "module.py", Python.Replace("'from %d' % from_version", "1 / 0", StringComparison.Ordinal));
        await Eventually.SeeAsync(IsWarned, static isWarned => isWarned, "the warning", token);

        test.WriteFile("keeper", "module.py", Python);
        await test.UntilRunningAsync("keeper");
        await Eventually.SeeAsync(IsWarned, static isWarned => !isWarned, "no warning", token);
    }

    private static TheoryDataRow<string, string> Full(string language, string field) =>
        new TheoryDataRow<string, string>(language, field).WithTrait("matrix", "full");

    private static async Task<TestModuleHost> StartAsync(string language, string fields, string? record, string python = Python)
    {
        if (fields.Contains("node", StringComparison.Ordinal))
        {
            Require.Runtime("node");
        }

        (string Name, string Text)[] files = language switch
        {
            "python" => [("module.py", python)],
            "javascript" => [("index.mjs", Script)],
            _ => [("Keeper.cs", CSharp), ("keeper.csproj", Project)],
        };
        var manifest = $$"""
            {"name": "keeper", "language": "{{language}}", "capabilities": {"store": ["*"], "remote": ["*"]}, {{fields}} }
            """;
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            Array.ForEach(files, file => TestModuleHost.WriteFile(plugins, "keeper", file.Name, file.Text));
            TestModuleHost.WriteFile(plugins, "keeper", "plugin.json", manifest);
            backend.SetStore([Key], record);
            backend.Enable("keeper");
        });
        await test.UntilAsync("keeper", static status => status.State == ModuleState.Running, "running", TimeSpan.FromMinutes(2));
        return test;
    }
}
