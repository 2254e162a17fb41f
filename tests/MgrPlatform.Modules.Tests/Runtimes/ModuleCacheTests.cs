using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Runtimes;

public sealed class ModuleCacheTests
{
    private const string Code = """
        import os, pathlib
        from mgr_module import CLIWriteCommand, MgrModule

        class Module(MgrModule):
            @CLIWriteCommand("NAME mark")
            def mark(self, folder: str = ""):
                '''Append to a file in a cache'''
                file = pathlib.Path(folder or os.environ["MGRP_CACHE_DIR"], "mark")
                try:
                    with file.open("a") as out:
                        out.write("x")
                except PermissionError:
                    return 0, "denied", ""
                return 0, file.read_text(), str(file.parent)
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("2.0.0", "")]
    [InlineData("1.0.0", """, "sandbox": false""")]
    [InlineData("1.0.0", """, "capabilities": {"commands": ["osd purge"]}""")]
    public async Task A_cache_lasts_until_the_version_or_the_access_changes(string version, string fields)
    {
        await using var test = await StartAsync("one");
        var first = (await test.CallAsync("one mark")).Status;
        Assert.Null(await test.Host.ReloadAsync("one", Token));
        Assert.Equal("xx", (await test.CallAsync("one mark")).OutputText);

        test.WriteFile("one", "plugin.json", Manifest("one", version, fields));
        Assert.Null(await test.Host.ReloadAsync("one", Token));

        Assert.Equal("x", (await test.CallAsync("one mark")).OutputText);
        Assert.Null(await test.Host.ReloadAsync("one", Token));
        Assert.False(Directory.Exists(first));
    }

    [Fact]
    public async Task A_module_cannot_write_the_cache_of_another_module_or_version()
    {
        await using var test = await StartAsync("one", "two");
        var cache = (await test.CallAsync("one mark")).Status;

        Assert.Equal("denied", (await test.CallAsync("two mark", ("folder", cache))).OutputText);
        Assert.Equal("denied", (await test.CallAsync("one mark", ("folder", Path.GetDirectoryName(cache)!))).OutputText);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_working_copy_has_a_cache_while_its_declarations_are_read(bool isWorkingCopy)
    {
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, _) =>
            {
                TestModuleHost.WriteFile(plugins, "one", "plugin.json", Manifest("one"));
                TestModuleHost.WriteFile(plugins, "one", "module.py", "import os\nraise Exception(str('MGRP_CACHE_DIR' in os.environ))");
            },
            options => options with { PluginPaths = [Path.Combine(options.PluginPaths[0], "one")], HasWorkingCopies = isWorkingCopy });

        var result = await test.Host.DescribeAsync("one", Token);

        Assert.Contains($"Exception: {isWorkingCopy}", result.Problem, StringComparison.Ordinal);
    }

    private static string Manifest(string name, string version = "1.0.0", string fields = "") =>
        $$"""{"name": "{{name}}", "version": "{{version}}", "language": "python" {{fields}} }""";

    private static async Task<TestModuleHost> StartAsync(params string[] names)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                foreach (var name in names)
                {
                    TestModuleHost.WriteFile(plugins, name, "plugin.json", Manifest(name));
                    TestModuleHost.WriteFile(plugins, name, "module.py", Code.Replace("NAME", name, StringComparison.Ordinal));
                    backend.Enable(name);
                }
            },
            static options => options with { ScanInterval = TimeSpan.Zero });
        await Task.WhenAll(names.Select(test.UntilRunningAsync));
        return test;
    }
}
