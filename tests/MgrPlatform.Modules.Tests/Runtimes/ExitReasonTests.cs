using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Runtimes;

public sealed class ExitReasonTests
{
    [Theory]
    [InlineData(true, "{}")]
    [InlineData(false, "{}")]
    [InlineData(false, "false")]
    public async Task A_high_exit_code_is_not_a_signal(bool isForked, string sandbox)
    {
        var ways = new Dictionary<string, (string Code, string Reason)>
        {
            ["leaves"] = ("os._exit(137)", "it exited with code 137"),
            ["killed"] = ("os.kill(os.getpid(), 9)", "it was killed by signal 9"),
            ["realtime"] = ("os.kill(os.getpid(), 40)", "it was killed by signal 40"),
        };
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                foreach (var (name, way) in ways)
                {
                    var manifest = $$"""{"name": "{{name}}", "language": "python", "sandbox": {{sandbox}} }""";
                    TestModuleHost.WriteFile(plugins, name, "plugin.json", manifest);
                    TestModuleHost.WriteFile(plugins, name, "module.py", $"import os\n{way.Code}\n");
                    backend.Enable(name);
                }
            },
            options => options with { ForksPython = isForked });

        foreach (var (name, way) in ways)
        {
            var status = await test.UntilAsync(name, static status => status.LastError.Length > 0, "failed");
            Assert.Contains(way.Reason, status.LastError, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_FSharp_project_is_reported_as_one_that_mgrp_does_not_build()
    {
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "fsmod", "plugin.json", """{"name": "fsmod", "language": "dotnet"}""");
                TestModuleHost.WriteFile(plugins, "fsmod", "fsmod.fsproj", "<Project/>");
                backend.Enable("fsmod");
            },
            static options => options with { BuildSources = true });

        var status = await test.UntilAsync("fsmod", static status => status.LastError.Length > 0, "failed");

        Assert.Contains("mgrp builds only C# projects; run 'dotnet publish' for", status.LastError, StringComparison.Ordinal);
    }
}
