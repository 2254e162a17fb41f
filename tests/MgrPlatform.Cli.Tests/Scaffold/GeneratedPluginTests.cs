using MgrPlatform.Cli.Scaffold;

namespace MgrPlatform.Cli.Tests.Scaffold;

/// <summary>What <c>module new</c> writes works, with another greeting too, each language's own test runner says.</summary>
public sealed class GeneratedPluginTests
{
    private readonly string _folder = Path.Combine(Directory.CreateTempSubdirectory("mgrp-").FullName, "tape_robot");

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_python_tests_pass()
    {
        PluginScaffold.Write(_folder, "python", SdkDirectory.Of("python"));
        ChangeGreeting("module.py");

        var run = await ToolRun.RunAsync(_folder, "python3", "-m", "unittest");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("Ran 3 tests", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Pytest_finds_the_SDK_and_the_module_for_an_added_test()
    {
        PluginScaffold.Write(_folder, "python", SdkDirectory.Of("python"));
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(_folder, "checks")).FullName, "test_added.py"),
            """
            from mgr_module import MgrModule
            from module import Module

            def test_imports():
                assert issubclass(Module, MgrModule)
            """);

        var run = await ToolRun.RunAsync(_folder, "pytest");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("4 passed", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_javascript_tests_pass()
    {
        PluginScaffold.Write(_folder, "javascript", SdkDirectory.Of("javascript"));
        PluginScaffold.CopySdk(_folder, "javascript", SdkDirectory.Of("javascript")); // As after an upgrade.
        ChangeGreeting("index.mjs");

        var run = await ToolRun.RunAsync(_folder, "node", "--test");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("pass 2", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_typescript_tests_pass_without_installing_anything()
    {
        PluginScaffold.Write(_folder, "typescript", SdkDirectory.Of("javascript"));
        ChangeGreeting("index.ts");

        var run = await ToolRun.RunAsync(_folder, "npm", "test");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("pass 2", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task The_dotnet_plugin_and_its_tests_build()
    {
        PluginScaffold.Write(_folder, "dotnet", SdkDirectory.Of("dotnet"));

        var run = await ToolRun.RunAsync(_folder, "dotnet", "build");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains(".Tests.dll", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task The_dotnet_tests_of_a_fresh_clone_name_the_command_that_creates_the_SDK()
    {
        PluginScaffold.Write(_folder, "dotnet", SdkDirectory.Of("dotnet"));
        Directory.Delete(Path.Combine(_folder, ".sdk"), recursive: true);

        var run = await ToolRun.RunAsync(_folder, "dotnet", "test");

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains($"run: mgrp module sdk \"{_folder}/\"", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("NU1201", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_dotnet_tests_pass()
    {
        PluginScaffold.Write(_folder, "dotnet", SdkDirectory.Of("dotnet"));

        var run = await ToolRun.RunAsync(_folder, "dotnet", "test");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Matches("Failed: +0, Passed: +2,", run.Output);
    }

    private void ChangeGreeting(string file) => File.WriteAllText(
        Path.Combine(_folder, file), File.ReadAllText(Path.Combine(_folder, file)).Replace("Hello", "Ahoy", StringComparison.Ordinal));
}
