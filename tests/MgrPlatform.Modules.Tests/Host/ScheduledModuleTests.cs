using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class ScheduledModuleTests
{
    private const string Check = "MGR_MODULE_SCHEDULE";
    private const string List = "module schedule ls";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_failed_run_is_in_health_until_the_schedule_is_paused_or_succeeds()
    {
        await using var host = await PlannerHost.StartAsync();
        Assert.Equal("disabled", $"{(await host.RowAsync(List, "tick"))["state"]}");
        Assert.Contains("its schedules are: ", (await host.SayAsync("module schedule run planner jobs")).Status, StringComparison.Ordinal);

        await host.SetAsync("behavior", "fail");
        var failed = await host.SayAsync("module schedule run planner job");
        Assert.Equal(-Errno.InputOutput, failed.Code);
        Assert.Contains("rejected", failed.Status, StringComparison.Ordinal);
        Assert.Contains("Traceback", host.Test.Logs("planner"), StringComparison.Ordinal);
        await host.UntilCheckAsync(Check, "Module 'planner' has a failing schedule 'job': ");
        Assert.Matches(@"job +cron 0 2 29 2 \* \(Europe/Berlin\) +failing .*-02-29T01:00:00Z", (await host.SayAsync(List)).OutputText);

        await host.SayAsync("module schedule pause planner job");
        await host.UntilCheckAsync(Check, null);
        Assert.Null((await host.RowAsync(List, "job"))["next_run"]);
        await host.SayAsync("module schedule resume planner job");
        await host.UntilCheckAsync(Check, "rejected");

        await host.SetAsync("behavior", null);
        Assert.True((await host.SayAsync("module schedule run planner job")).IsSuccess);
        await host.UntilCheckAsync(Check, null);
        Assert.Equal("waiting", $"{(await host.RowAsync(List, "job"))["state"]}");
    }

    [Fact]
    [Trait("matrix", "full")] // The store is tried again after 5 s.
    public async Task A_run_that_cannot_be_stored_is_in_health_and_in_the_list_until_it_starts()
    {
        await using var host = await PlannerHost.StartAsync();
        await host.SayAsync("module schedule run planner job");

        host.Test.Backend.IsStoreDown = true;
        var run = host.SayAsync("module schedule run planner job");
        await host.UntilCheckAsync(Check, "no run can start, because its record cannot be stored: the monitors did not respond");
        Assert.Equal("failing", $"{(await host.RowAsync(List, "job"))["state"]}");

        host.Test.Backend.IsStoreDown = false;
        Assert.True((await run).IsSuccess);
        await host.UntilCheckAsync(Check, null);
    }

    [Fact]
    public async Task In_observe_mode_a_schedule_runs_and_its_changes_are_only_recorded()
    {
        await using var host = await PlannerHost.StartAsync();
        await host.SetAsync("behavior", "flag");
        await host.SayAsync("module mode planner observe");

        var result = await host.SayAsync("module schedule run planner job");

        Assert.Contains("1 change(s) recorded and not sent", result.Status, StringComparison.Ordinal);
        var actions = await host.SayAsync("module actions planner");
        Assert.Matches(@"schedule 'job' \(manual\) +observed +osd set key=noout", actions.OutputText);
        Assert.Empty(host.Test.Backend.Sent);
    }

    [Fact]
    public async Task A_run_that_crashes_fails_and_the_module_is_restarted()
    {
        await using var host = await PlannerHost.StartAsync();
        await host.SetAsync("behavior", "crash");

        var result = await host.SayAsync("module schedule run planner job");

        await AssertFailedAndRestartedAsync(host, result, "it was interrupted, because the module exited");
    }

    [Fact]
    public async Task A_run_that_hangs_fails_at_its_timeout_and_the_module_is_restarted()
    {
        var timeout = new EarlyTimeout(PlannerModule.JobTimeout);
        await using var host = await PlannerHost.StartAsync(timeout);
        await host.SetAsync("behavior", "hang");
        var running = host.SayAsync("module schedule run planner job");

        // A run that is cancelled before its handler has started returns at once, and needs no restart.
        await Eventually.SeeAsync(() => host.Test.Logs("planner"), static log => log.Contains("the job hangs"), "it hangs", Token);
        await timeout.ExpireAsync(Token);

        await AssertFailedAndRestartedAsync(host, await running, "it did not finish within its timeout of 4321 s");
    }

    [Fact]
    public async Task A_hanging_Python_route_is_detected_like_a_hanging_command()
    {
        await using var host = await PlannerHost.StartAsync();
        await host.SetAsync("command_deadline_s", "0.2");
        var request = new QueuedCall("route", "GET /hang", static writer =>
        {
            writer.WriteString("method", "GET");
            writer.WriteString("route", "/hang");
            writer.WriteString("path", "/hang");
        });

        var outcome = await host.Test.Host.FindAgent("planner")!.Current!.CallAsync(request, Token);

        Assert.Equal(-Errno.TimedOut, outcome.Failure!.Code);
        var status = await host.Test.UntilAsync("planner", static status => status.Restarts == 1, "restarted");
        Assert.Contains("'GET /hang' was still running", status.RestartReason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reload_cancels_a_long_run_and_the_next_one_starts_only_after_it()
    {
        await using var host = await PlannerHost.StartAsync();
        await host.SetAsync("work", "600");
        await host.SetAsync("interval", "1");
        await Eventually.SeeAsync(() => PlannerModule.ReadJournal(host.Journal).Count, static count => count == 1, "it runs", Token);
        Assert.Equal(-Errno.Busy, (await host.SayAsync("module schedule run planner tick")).Code);

        var next = PlannerModule.UntilNextRunAsync(host.Journal, Token);
        Assert.Null(await host.Test.Host.ReloadAsync("planner", Token));
        await next;

        Assert.Empty(PlannerModule.FindViolations(PlannerModule.ReadJournal(host.Journal)));
        await host.UntilCheckAsync(Check, "it was interrupted, because the module was stopped or reloaded");
    }

    private static async Task AssertFailedAndRestartedAsync(PlannerHost host, CommandResult result, string error)
    {
        Assert.Contains(error, result.Status, StringComparison.Ordinal);
        await host.Test.UntilAsync("planner", static status => status.CurrentRun == 2, "restarted");
        var row = await host.RowAsync(List, "job");
        Assert.Equal(("failing", error), ($"{row["state"]}", $"{row["last_error"]}"));
        Assert.Equal(1, host.Test.Module("planner").Restarts);
    }
}
