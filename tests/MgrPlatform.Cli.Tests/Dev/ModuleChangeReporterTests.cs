using MgrPlatform.Cli.Dev;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Cli.Tests.Dev;

public sealed class ModuleChangeReporterTests
{
    [Theory]
    [InlineData(4711, 4712)]
    [InlineData(null, null)]
    public void A_reload_is_reported_whether_or_not_the_module_has_its_own_process(int? process, int? nextProcess)
    {
        var news = new ModuleChangeReporter();
        news.Next(Running(run: 1, process));

        Assert.Null(news.Next(Running(run: 1, process)));
        Assert.Equal("reloaded", news.Next(Running(run: 2, nextProcess))?.State);
    }

    [Fact]
    public void A_reload_that_fails_like_the_previous_one_is_reported_again()
    {
        var news = new ModuleChangeReporter();
        var failed = Running(run: 1, 4711) with { ReloadProblem = "no service", FailedReloads = 1 };
        news.Next(failed);

        Assert.Null(news.Next(failed));
        Assert.Equal("not reloaded", news.Next(failed with { FailedReloads = 2 })?.State);
    }

    [Fact]
    public void A_build_is_shown_once_and_its_logged_errors_are_not_repeated()
    {
        var news = new ModuleChangeReporter();
        var running = Running(run: 1, 4711);
        var building = running with { Availability = Availability.Normal with { Kind = AvailabilityKind.Building } };
        var failed = running with { ReloadProblem = "the build failed: A.cs(1,1): error CS1002", FailedReloads = 1 };
        news.Next(running);

        Assert.Equal(
            ["module hello: building", "", "", "module hello: not reloaded: the build failed; the old code is still running"],
            new[] { building, building, running, failed }.Select(status => $"{news.Next(status)}").ToList());
    }

    private static ModuleStatus Running(int run, int? process) => new(
        "hello", "/plugins/hello", "1", "dotnet", IsCephPlugin: false, ModuleState.Running,
        Reason: "", ReloadProblem: "", Since: default, process,
        CpuPercent: 0, CpuTime: default, ResidentBytes: 0, ProportionalBytes: 0, Calls: 0, Failures: 0, Timeouts: 0,
        Denied: 0, LastDenial: "",
        MedianLatency: default, P99Latency: default, QueueLength: 0, Restarts: 0, RestartReason: "",
        Runs: run, CurrentRun: run, LastError: "",
        LastErrorTime: default, LogLinesDropped: 0, NotificationsDropped: 0, Commands: [], Options: [], NotifyTypes: []);
}
