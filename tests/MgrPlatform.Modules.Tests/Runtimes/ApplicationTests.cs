using System.Text;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary><c>tests/assets/manager/application.sh</c> compares real libraries with a console program.</summary>
[Trait("tier", "slow")]
public sealed class ApplicationTests
{
    private const string Current = """ "sandbox": {} """;

    private const string Code = """
        using System.Globalization;
        using System.Reflection;
        using MgrPlatform.PluginSdk;

        public sealed class Probe : MgrModule
        {
            [ModuleCommand("files", Permission = "r")]
            public string Files() =>
                string.Join(' ', Directory.GetFiles(Host.Identity.PluginPath, "*.txt").Select(Path.GetFileName).Order());

            [ModuleCommand("number", Permission = "r")]
            public string Number() => decimal.Parse("1,5", new CultureInfo("de-DE")).ToString(CultureInfo.InvariantCulture);

            [ModuleCommand("process", Permission = "r")]
            public string Process() => string.Join(
                ' ',
                Assembly.GetEntryAssembly()!.GetName().Name,
                File.Exists(Path.Combine(AppContext.BaseDirectory, "copied.txt")),
                AppContext.GetData("Probe.Setting") ?? "none");
        }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_project_runs_as_the_application_from_the_files_that_it_ships()
    {
        await using var test = await StartAsync(Current);

        Assert.Equal("copied.txt published.txt", await CallAsync(test, "files"));
        Assert.Contains("will lack forgotten.txt. To ship a file, add <None Update=", test.Logs("probe"), StringComparison.Ordinal);
        Assert.Equal("probe True own", await CallAsync(test, "process"));
        Assert.Contains("CultureNotFoundException", await CallAsync(test, "number"), StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(test.Plugins, "probe/bin")));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_state_directory_with_a_colon_works_too()
    {
        await using var test = await StartAsync(Current, state: "at 12:30");

        Assert.Equal("probe True own", await CallAsync(test, "process"));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_SDK_of_the_runner_replaces_a_copy_that_the_module_ships()
    {
        await using var test = await StartAsync(Current, """
            <ItemGroup><Reference Update="MgrPlatform.PluginSdk" Private="true" /></ItemGroup>
            <Target Name="Damage" AfterTargets="Publish">
              <WriteLinesToFile File="$(PublishDir)MgrPlatform.PluginSdk.dll" Lines="not the SDK" Overwrite="true" />
            </Target>
            """);

        Assert.Equal("probe True own", await CallAsync(test, "process"));
        Assert.Contains("a full build, because probe.csproj has the target Damage", test.Logs("probe"), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(Current, "Failed to load app-local ICU")]
    [InlineData(""" "isolation": "shared" """, "need a separate process: InvariantGlobalization=false")]
    public async Task A_module_that_cannot_get_ICU_does_not_start(string fields, string reason)
    {
        await using var test = await StartAsync(fields, """
            <PropertyGroup><InvariantGlobalization>false</InvariantGlobalization></PropertyGroup>
            <ItemGroup><RuntimeHostConfigurationOption Include="System.Globalization.AppLocalIcu" Value="1.2" /></ItemGroup>
            """);

        var status = await test.UntilAsync("probe", static status => status.State is ModuleState.Failed or ModuleState.Backoff, "failed");

        Assert.Contains(reason, status.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("""<Target Name="Tool" BeforeTargets="BeforeBuild"><Exec Command="cat missing" /></Target>""", "cat: missing: No such")]
    [InlineData("<PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>", "A module is a library")]
    [InlineData("<PropertyGroup><AssemblyName>ignored</AssemblyName></PropertyGroup>", ".mgrpignore excludes ignored.deps.json")]
    public async Task A_mistake_in_the_project_is_explained(string project, string reason)
    {
        await using var test = await StartAsync(Current, project);

        var status = await test.UntilAsync("probe", static status => status.State is ModuleState.Failed, "failed");

        Assert.Contains(reason, status.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_SDK_is_named()
    {
        await using var test = await StartAsync(Current, sdk: """{"version": "7.0.987"}""");

        var status = await test.UntilAsync("probe", static status => status.State is ModuleState.Failed, "failed");

        Assert.Contains("7.0.987", status.Reason, StringComparison.Ordinal);
    }

    private static string Manifest(string fields) => $$"""{"name": "probe", "version": "1.0.0", "language": "dotnet", {{fields}}}""";

    private static async Task<string> CallAsync(TestModuleHost test, string command)
    {
        await test.UntilRunningAsync("probe");
        var result = await test.CallAsync(command);
        return Encoding.UTF8.GetString(result.Output.Span).Trim() + result.Status;
    }

    private static Task<TestModuleHost> StartAsync(string fields, string project = "", string state = "", string sdk = "{}") =>
        TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                foreach (var file in (string[])["copied.txt", "forgotten.txt", "ignored.txt", "published.txt", "README.md"])
                {
                    TestModuleHost.WriteFile(plugins, "probe", file, file);
                }

                TestModuleHost.WriteFile(plugins, "probe", ".mgrpignore", "ignored.*");
                TestModuleHost.WriteFile(plugins, "probe", "global.json", $$"""{"sdk": {{sdk}}}""");
                TestModuleHost.WriteFile(plugins, "probe", "plugin.json", Manifest(fields));
                TestModuleHost.WriteFile(plugins, "probe", "Probe.cs", Code);
                TestModuleHost.WriteFile(plugins, "probe", "probe.csproj", $"""
                    <Project Sdk="Microsoft.NET.Sdk">
                      <Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" />
                      <ItemGroup>
                        <None Update="copied.txt;ignored.txt" CopyToOutputDirectory="PreserveNewest" />
                        <None Update="published.txt" CopyToPublishDirectory="PreserveNewest" />
                        <RuntimeHostConfigurationOption Include="Probe.Setting" Value="own" />
                      </ItemGroup>
                      {project}
                    </Project>
                    """);
                backend.Enable("probe");
            },
            options => options with { ReloadsOnSave = true, StateDirectory = Path.Combine(options.StateDirectory, state) });
}
