using MgrPlatform.Commands;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class RunRetirementTests
{
    private const string Slow = """
        import time
        from mgr_module import CLIWriteCommand, MgrModule
        class Module(MgrModule):
            @CLIWriteCommand('slow')
            def slow(self):
                self.set_store('began', 'yes')
                while not self.get_store('finish'):
                    time.sleep(0.01)
                return 0, 'finished', ''

        """;

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromMilliseconds(23);

    private readonly TimerLog _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_reload_waits_for_a_command_without_a_deadline()
    {
        await using var test = await StartAsync(Slow);
        var command = await ReloadDuringCommandAsync(test);

        await test.Backend.SetStoreAsync("mgr/slow/finish", "yes", Token);

        Assert.Equal("finished\n", (await command).OutputText);
    }

    [Fact]
    public async Task Disabling_a_module_ends_the_wait_of_its_reload_and_the_error_names_the_reload()
    {
        await using var test = await StartAsync(Slow);
        var command = await ReloadDuringCommandAsync(test);

        test.Backend.Disable("slow");

        Assert.Contains("it was shut down (reload) after waiting", (await command).Status, StringComparison.Ordinal);
    }

    private async Task<Task<CommandResult>> ReloadDuringCommandAsync(TestModuleHost test)
    {
        var command = test.CallAsync("slow");
        await Eventually.SeeAsync(() => test.Backend.Store.ContainsKey("mgr/slow/began"), static began => began, "it has begun", Token);
        Assert.Null(await test.Host.ReloadAsync("slow", Token));
        await Eventually.SeeAsync(() => _time.DrainTimers > 2 || command.IsCompleted, static has => has, "the timeout has passed", Token);
        return command;
    }

    private async Task<TestModuleHost> StartAsync(string code)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "slow", "__init__.py", "from .module import Module");
                TestModuleHost.WriteFile(plugins, "slow", "module.py", code);
                backend.Enable("slow");
            },
            static options => options with { DrainTimeout = DrainTimeout },
            time: _time);
        await test.UntilRunningAsync("slow");
        return test;
    }

    private sealed class TimerLog : TimeProvider
    {
        private int _drainTimers;

        public int DrainTimers => Volatile.Read(ref _drainTimers);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Interlocked.Add(ref _drainTimers, dueTime == DrainTimeout ? 1 : 0);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
