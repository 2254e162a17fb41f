using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class StoredDeclarationTests : IDisposable
{
    private const string Exporter = """
        from mgr_module import CLIReadCommand, MgrModule, Option

        class Module(MgrModule):
            MODULE_OPTIONS = [Option(name='port', type='int', default=1)]

            @CLIReadCommand('exporter status')
            def status(self):
                return 0, '', ''
        """;

    private const string Format1 = """
        {"format":1,"version":"0000000000000001 0.4.0","declarations":{
          "commands":[{"cmd":"exporter old","desc":"","perm":"r"}],"options":[{"name":"old_port","type":"int","default":1}]}}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-test-").FullName;

    public StoredDeclarationTests() => TestModuleHost.WriteFile(Plugins, "exporter", "module.py", Exporter);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Plugins => Path.Combine(_folder, "plugins");

    private string State => Path.Combine(_folder, "state");

    private string StoredFile => Path.Combine(State, "declarations", "exporter.json");

    [Fact]
    public async Task After_a_restart_a_missing_dependency_of_an_unchanged_module_is_found()
    {
        var library = Directory.CreateDirectory(Path.Combine(_folder, "library"));
        var check = $"    @staticmethod\n    def can_run(): return os.path.exists('{library.FullName}'), 'no library'";
        TestModuleHost.WriteFile(Plugins, "exporter", "module.py", $"import os\n{Exporter}\n{check}\n");
        await using (await StartAsync())
        {
            await Eventually.SeeAsync(() => File.Exists(StoredFile), static exists => exists, "the declarations are stored", Token);
        }

        library.Delete();
        await using var test = await StartAsync();

        await UntilAsync(test, static agent => agent.Declarations is { CanRun: false, Reason: "no library" });
    }

    [Fact]
    public async Task After_a_restart_a_command_of_a_module_with_a_bad_manifest_fails_with_the_reason()
    {
        await using (await StartAsync())
        {
            await Eventually.SeeAsync(() => File.Exists(StoredFile), static exists => exists, "the declarations are stored", Token);
        }

        TestModuleHost.WriteFile(Plugins, "exporter", "plugin.json", "{");
        await using var test = await StartAsync();
        test.Backend.Enable("exporter");
        await UntilAsync(test, static agent => agent.State == ModuleState.Failed);

        Assert.Matches("has failed.*plugin.json", (await test.CallAsync("exporter status")).Status);
    }

    [Fact]
    public async Task After_a_restart_a_disabled_module_is_known_without_being_loaded()
    {
        await using (await StartAsync())
        {
            await Eventually.SeeAsync(() => File.Exists(StoredFile), static exists => exists, "the declarations are stored", Token);
        }

        Assert.Contains(ModuleHost.ListStored([Plugins], State).Single().Options, static option => option.Name == "port");
        await using var test = await StartAsync();

        Assert.Contains(test.Module("exporter").Options, static option => option.Name == "port");
        Assert.NotNull(test.Host.Commands.Find("exporter status"));
        Assert.Equal(test.Host.FindAgent("exporter")!.Plugin!.Stamp, test.Host.FindAgent("exporter")!.Description!.Stamp);
    }

    [Theory]
    [InlineData(Format1, true)]
    [InlineData("""{"format":2}""", false)]
    [InlineData("""{"format":1,"version":null,"declarations":{"options":7}}""", false)]
    [InlineData("{", false)]
    public async Task The_declarations_of_other_code_are_listed_only_until_the_module_has_been_loaded(string stored, bool isListed)
    {
        Store(stored);
        Assert.Equal(isListed, ModuleHost.ListStored([Plugins], State).Single().Options.Any(static option => option.Name == "old_port"));

        await using var test = await StartAsync();
        await UntilAsync(test, static agent => agent.Description?.Stamp is not null);
        await test.Host.WhenDescribedAsync(Token).WaitAsync(Eventually.Limit, Token);

        Assert.Contains(test.Module("exporter").Options, static option => option.Name == "port");
        Assert.Null(test.Host.Commands.Find("exporter old"));
    }

    [Fact]
    public async Task A_module_that_is_killed_while_it_is_inspected_keeps_its_declarations_and_is_tried_again()
    {
        Store(Format1);
        TestModuleHost.WriteFile(Plugins, "exporter", "module.py", "import os\nos.kill(os.getpid(), 9)\n");

        await using var test = await StartAsync();
        await UntilAsync(test, static agent => agent.Description?.RetryAt is not null);

        Assert.Contains(test.Module("exporter").Options, static option => option.Name == "old_port");
        Assert.NotNull(test.Host.Commands.Find("exporter old"));
    }

    [Theory]
    [InlineData(null, "old_port")]
    [InlineData("README.md", "old_port")]
    [InlineData("module.py", "port")]
    [InlineData("settings.txt", "port")]
    public async Task What_the_build_has_recorded_is_used_only_for_the_same_files(string? changed, string option)
    {
        var sdk = Directory.CreateDirectory(Path.Combine(_folder, "sdk")).FullName;
        Directory.CreateSymbolicLink(Path.Combine(sdk, "python"), Path.Combine(AppContext.BaseDirectory, "sdk", "python"));
        var (recorded, folder) = (new RecordedDeclarations(), Path.Combine(Plugins, "exporter"));
        var declarations = DeclarationReader.Read(JsonElement.Parse(Format1).GetProperty("declarations"), []);
        recorded.Set("exporter", RecordedDeclarations.FingerprintOf(folder), sdk: "", declarations);
        File.WriteAllBytes(Path.Combine(sdk, RecordedDeclarations.FileName), recorded.ToJson().Span);
        if (changed is not null)
        {
            File.AppendAllText(Path.Combine(folder, changed), "\n");
        }

        await using var test = await TestModuleHost.StartAsync(
            static (_, _) => { }, options => Adjust(options) with { SdkDirectory = sdk, DefersBundled = true });
        await UntilAsync(test, static agent => agent is { State: ModuleState.Disabled, IsUnknown: false, IsUnverified: false });

        Assert.Contains(test.Module("exporter").Options, known => known.Name == option);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static Task<bool> UntilAsync(TestModuleHost test, Func<ModuleAgent, bool> condition) =>
        Eventually.SeeAsync(() => condition(test.Host.FindAgent("exporter")!), static isMet => isMet, "the module was inspected", Token);

    private void Store(string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(StoredFile)!);
        File.WriteAllText(StoredFile, text);
    }

    private Task<TestModuleHost> StartAsync() => TestModuleHost.StartAsync(static (_, _) => { }, Adjust);

    private ModuleHostOptions Adjust(ModuleHostOptions options) =>
        options with { PluginPaths = [Plugins], StateDirectory = State, DescribesDisabled = true };
}
