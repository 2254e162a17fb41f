using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A mistake of the host's own is neither silent nor the end of a module.</summary>
public sealed class OwnMistakeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_exception_in_a_ModuleChanged_handler_does_not_stop_the_module()
    {
        await using var test = await TestModuleHost.StartAsync(static (plugins, _) => TestModules.Copy("greeter_py", plugins));
        var failures = 0;
        test.Host.ModuleChanged += _ => throw new InvalidOperationException($"failure {++failures}");

        test.Backend.Enable("greeter_py");
        await test.UntilRunningAsync("greeter_py");

        Assert.Contains("hello", (await test.CallAsync("greet py")).OutputText, StringComparison.Ordinal);
        Assert.True(failures > 0);
    }

    [Fact]
    public async Task An_exception_in_the_host_loop_faults_its_task_and_the_host_can_still_stop()
    {
        await using var test = await TestModuleHost.StartAsync(static (_, backend) =>
            backend.Trouble = new InvalidOperationException("on purpose"));

        TestModules.Copy("greeter_py", test.Plugins);
        test.Backend.Enable("greeter_py");

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => test.Host.Running.WaitAsync(TimeSpan.FromSeconds(60), Token));
        Assert.Equal("on purpose", error.Message);
    }
}
