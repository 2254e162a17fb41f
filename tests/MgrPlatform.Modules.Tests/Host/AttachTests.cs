using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary><c>module attach</c> when nobody runs the line that it prints.</summary>
public sealed class AttachTests
{
    private const string Module = "greeter_py";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_attach_prints_the_same_line_and_detach_ends_the_wait()
    {
        await using var test = await StartAsync();
        var line = (await CallAsync(test, "module attach")).OutputText;
        var socket = line.Split(' ')[0]["MGRP_SOCKET=".Length..];

        Assert.Equal(line, (await CallAsync(test, "module attach")).OutputText);
        Assert.True((await CallAsync(test, "module detach")).IsSuccess);

        await Eventually.SeeAsync(() => Path.Exists(socket), static exists => !exists, "the socket is removed", Token);
        var status = test.Module(Module);
        Assert.Equal((ModuleState.Running, 1, ""), (status.State, status.CurrentRun, status.ReloadProblem));
        Assert.NotEqual(line, (await CallAsync(test, "module attach")).OutputText);
    }

    [Fact]
    public async Task A_reload_or_a_saved_change_does_not_wait_for_an_attach()
    {
        await using var test = await StartAsync();
        await CallAsync(test, "module attach");

        Assert.True((await CallAsync(test, "module reload")).IsSuccess);

        await CallAsync(test, "module attach");
        var source = await File.ReadAllTextAsync(Path.Combine(test.Plugins, Module, "module.py"), Token);
        test.WriteFile(Module, "module.py", source.Replace("'v1'", "'v2'", StringComparison.Ordinal));
        await test.UntilAsync(Module, static status => status.CurrentRun == 5, "running the saved change");
        Assert.Equal("v2 hello world", (await test.CallAsync("greet py")).OutputText);
    }

    [Fact]
    public async Task Commands_fail_immediately_while_only_an_attach_is_awaited_and_detach_restarts_the_module()
    {
        await using var test = await StartAsync();
        await CallAsync(test, "module attach");
        test.Host.FindAgent(Module)!.Current!.Runner.Kill("it crashed");
        await test.UntilAsync(Module, static status => status.State == ModuleState.Starting, "waiting");

        Assert.False(test.Host.IsStarting(test.Host.Commands.Find("greet py")!));
        Assert.Contains($"ceph module detach {Module}", (await test.CallAsync("greet py")).Status, StringComparison.Ordinal);

        await CallAsync(test, "module detach");
        await test.UntilRunningAsync(Module);
    }

    private static Task<CommandResult> CallAsync(TestModuleHost test, string prefix) => test.CallAsync(prefix, ("module", Module));

    private static async Task<TestModuleHost> StartAsync()
    {
        var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModules.Copy(Module, plugins);
            backend.Enable(Module);
        });
        await test.UntilRunningAsync(Module);
        return test;
    }
}
