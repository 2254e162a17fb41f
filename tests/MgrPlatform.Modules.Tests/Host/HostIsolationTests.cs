using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A NativeAOT manager runs modules with host isolation in a child, where they can do what they can do in its process.</summary>
[Trait("tier", "slow")]
[Collection(AloneCollection.Name)]
public sealed class HostIsolationTests
{
    private const int MemoryMib = 32;

    [Fact]
    public async Task A_script_is_limited_only_in_what_it_allocates_without_yielding()
    {
        await using var test = await StartAsync("script", loadsInProcess: false, static plugins =>
        {
            TestModuleHost.WriteFile(plugins, "script", "plugin.json", """{"name": "script", "language": "javascript"}""");
            TestModuleHost.WriteFile(plugins, "script", "index.js", """
                const kept = [];
                const keep = () => String(kept.push('x'.repeat(1 << 20)));
                module.exports = require('mgrp').defineModule({ commands: {
                  keep: { desc: 'Keep 2 MiB', perm: 'r', handler: keep },
                  hoard: { desc: 'Keep 200 MiB', perm: 'r', handler: () => Array.from({ length: 100 }, keep).join() },
                } });
                """);
        });

        var status = await test.UntilAsync("script", static status => status.ResidentBytes > MemoryMib << 20, "above its limit");
        for (var count = 1; count <= MemoryMib; count++)
        {
            Assert.Equal(count.ToString(CultureInfo.InvariantCulture), await AskAsync(test, "keep"));
        }

        var info = await test.CallAsync("module info", ("module", "script"), ("format", "plain"));
        Assert.Matches("Isolation: +host, in a separate process", info.OutputText);
        Assert.Null(ModuleProcesses.FindRefusal(new AdminSocketPeer(status.ProcessId!.Value, Posix.EffectiveUser, 0)));
        Assert.False((await test.CallAsync("hoard")).IsSuccess);
        await test.UntilAsync("script", _ => test.Logs("script").Contains("without a pause", StringComparison.Ordinal), "stopped");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_dotnet_module_behaves_alike_in_the_manager_and_in_a_child()
    {
        const string Name = "trusted_net";
        var built = await BuiltGreeter.BuildAsync(Name, "v1");
        Environment.SetEnvironmentVariable("MGRP_TEST_HOST_ISOLATION", "inherited");
        foreach (var loadsInProcess in (bool[])[true, false])
        {
            await using var test = await StartAsync(Name, loadsInProcess, plugins => BuiltGreeter.Install(built, Name, plugins));

            Assert.Equal(loadsInProcess, test.Module(Name).ProcessId is null);
            Assert.Equal($"inherited {Environment.CurrentDirectory}", await AskAsync(test, "trusted environment"));
            Assert.Equal("20000000", (await test.CallAsync("trusted length", ("text", new string('x', 20_000_000)))).OutputText);
            Assert.Equal("1000", await AskAsync(test, "trusted calls"));
            Assert.Equal(0, test.Module(Name).Restarts);
        }
    }

    private static async Task<TestModuleHost> StartAsync(string name, bool loadsInProcess, Action<string> install)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                install(plugins);
                TestModules.Place(name, plugins, "host", manifest => manifest["limits"] = new JsonObject { ["memory_mib"] = MemoryMib });
                backend.Enable([name]);
            },
            options => options with { LoadsInProcess = loadsInProcess });
        await test.UntilRunningAsync(name);
        return test;
    }

    private static async Task<string> AskAsync(TestModuleHost test, string prefix)
    {
        var result = await test.CallAsync(prefix);
        Assert.True(result.IsSuccess, result.Status);
        return result.OutputText;
    }
}
