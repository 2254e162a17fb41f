using System.Diagnostics;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

[Trait("tier", "slow")]
public sealed class HungCommandTests
{
    private const string Check = "MGR_MODULE_HUNG";
    private const string Shares = """
        import threading
        from mgr_module import CLIWriteCommand, MgrModule
        class Module(MgrModule):
            MODULE_OPTIONS = [{'name': 'finish', 'default': ''}]
            finished = threading.Event()

            def config_notify(self):
                if self.get_module_option('finish'):
                    self.finished.set()

            @CLIWriteCommand('shares create')
            def create(self):
                self.set_store('began', 'yes')
                self.finished.wait()
                return 0, 'created', ''

            @CLIWriteCommand('shares export')
            def export(self):
                self.set_store('began', 'yes')
                while not self.finished.is_set():
                    pass
                return 0, 'exported', ''

            @CLIWriteCommand('shares ls')
            def ls(self):
                return 0, 'none', ''

        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongTimeout = 5 * Timeout;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_command_that_blocks_others_is_reported_until_it_ends()
    {
        await using var test = await StartAsync();
        var hung = await BeginAsync(test, "shares create");
        Task<CommandResult>[] others = [test.CallAsync("shares ls"), test.CallAsync("shares ls")];

        var check = await UntilRaisedAsync(test);
        var wait = await test.CallAsync("module wait", ("module", "shares"), ("seconds", 0L), ("timeout", 1L));

        const string Text = "'shares' has been running the command 'shares create' for 1 min, and 3 callers are waiting; "
            + "'ceph module profile shares stacks' shows where it hangs";
        Assert.Equal((HealthSeverity.Warning, $"Module {Text}"), (check.Severity, check.Summary));
        Assert.Equal((-Errno.TimedOut, $"the wait timed out: module {Text}"), (wait.Code, wait.Status));
        Assert.Equal("command 'shares create' was reported as hung", test.Module("shares").LastError);

        await test.Backend.SetOptionAsync("mgr/shares/finish", "yes", Token);
        Assert.All(await Task.WhenAll([hung, .. others]), static result => Assert.True(result.IsSuccess, result.Status));
        await UntilClearedAsync(test);
    }

    [Fact]
    public async Task A_reload_aborts_a_command_that_is_reported_and_clears_the_check()
    {
        await using var test = await StartAsync();
        var hung = await BeginAsync(test, "shares create");
        var queued = test.CallAsync("shares ls");
        await UntilRaisedAsync(test);

        Assert.Null(await test.Host.ReloadAsync("shares", Token));

        Assert.Contains("it was shut down (reload)", (await hung).Status, StringComparison.Ordinal);
        Assert.NotEqual(-Errno.Canceled, (await queued).Code);
        await UntilClearedAsync(test);
        Assert.Equal("none\n", (await test.CallAsync("shares ls")).OutputText);
    }

    [Theory]
    [InlineData(0.1)]
    [InlineData(600)]
    public async Task A_command_that_hangs_during_a_reload_is_reported_and_only_another_reload_aborts_it(double drainSeconds)
    {
        await using var test = await StartAsync(drainSeconds: drainSeconds);
        var hung = await BeginAsync(test, "shares create");
        Assert.Null(await test.Host.ReloadAsync("shares", Token));
        var held = test.CallAsync("shares ls");

        Assert.Contains("2 callers are waiting", (await UntilRaisedAsync(test)).Summary, StringComparison.Ordinal);
        await WatchAsync(Timeout, () => Assert.False(hung.IsCompleted));
        Assert.Null(await test.Host.ReloadAsync("shares", Token).WaitAsync(Eventually.Limit, Token));

        Assert.Equal(-Errno.InputOutput, (await hung).Code);
        Assert.Equal("none\n", (await held).OutputText);
    }

    [Theory]
    [InlineData("shares create", false)]
    [InlineData("shares export", true)]
    public async Task A_command_that_delays_nobody_or_that_computes_gets_more_time(string command, bool delaysOthers)
    {
        await using var test = await StartAsync();
        var age = Stopwatch.StartNew();
        List<Task> calls = [await BeginAsync(test, command), delaysOthers ? test.CallAsync("shares ls") : Task.CompletedTask];

        await UntilRaisedAsync(test);

        Assert.True(age.Elapsed >= LongTimeout, $"it was reported after {age.Elapsed}");
        await test.Backend.SetOptionAsync("mgr/shares/finish", "yes", Token);
        await Task.WhenAll(calls);
    }

    [Theory]
    [InlineData("shares export", "0")]
    [InlineData("shares create", "600")]
    public async Task A_command_that_computes_for_its_only_caller_or_has_a_deadline_is_not_reported(string command, string deadline)
    {
        await using var test = await StartAsync(deadline);
        var call = await BeginAsync(test, command);

        await WatchAsync(LongTimeout + Timeout, () => Assert.DoesNotContain(Check, test.Backend.Checks.Keys));

        await test.Backend.SetOptionAsync("mgr/shares/finish", "yes", Token);
        Assert.True((await call).IsSuccess);
    }

    private static async Task<TestModuleHost> StartAsync(string deadline = "0", double drainSeconds = 0.1)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "shares", "__init__.py", "from .module import Module");
                TestModuleHost.WriteFile(plugins, "shares", "module.py", Shares);
                _ = backend.SetOptionAsync("mgr/shares/command_deadline_s", deadline, Token);
                backend.Enable("shares");
            },
            options => options with { HungTimeout = Timeout, DrainTimeout = TimeSpan.FromSeconds(drainSeconds) });
        await test.UntilRunningAsync("shares");
        return test;
    }

    private static async Task<Task<CommandResult>> BeginAsync(TestModuleHost test, string command)
    {
        var call = test.CallAsync(command);
        await Eventually.SeeAsync(() => test.Backend.Store.ContainsKey("mgr/shares/began"), static began => began, "it has begun", Token);
        return call;
    }

    private static async Task<HealthCheck> UntilRaisedAsync(TestModuleHost test) =>
        (await Eventually.SeeAsync(() => test.Backend.Checks, static checks => checks.ContainsKey(Check), "it is reported", Token))[Check];

    private static Task UntilClearedAsync(TestModuleHost test) =>
        test.Backend.UntilAsync(static backend => !backend.Checks.ContainsKey(Check), "the check has cleared", Eventually.Limit);

    private static async Task WatchAsync(TimeSpan duration, Action assert)
    {
        var watch = Stopwatch.StartNew();
        await Eventually.SeeAsync(
            () =>
            {
                assert();
                return watch.Elapsed;
            },
            elapsed => elapsed > duration,
            "the time has passed",
            Token);
    }
}
