using System.Runtime.InteropServices;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class SchedulerFaultTests
{
    private const string Check = "MGR_MODULE_SCHEDULE";
    private const string List = "module schedule ls";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_run_waits_while_statistics_are_collected_and_the_list_shows_why()
    {
        await using var host = await PlannerHost.StartAsync();
        host.Test.Backend.Publish("stats_status", """{"collecting": true}""");

        var run = host.SayAsync("module schedule run planner job");

        Assert.Contains("waiting (needs OSD statistics)", (await host.SayAsync(List)).OutputText, StringComparison.Ordinal);
        var row = await host.RowAsync(List, "job");
        Assert.Equal(("OSD statistics", ""), ($"{row["waiting_for"]}", $"{row["last_run"]}"));
        host.Test.Backend.Publish("stats_status", """{"collecting": false}""");
        Assert.EndsWith("has run", (await run).Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_schedule_whose_timing_throws_fails_alone_and_recovers()
    {
        await using var host = await PlannerHost.StartAsync();

        await ReplaceTimingAsync(host, static () => throw new InvalidOperationException("no next time"));

        await host.UntilCheckAsync(Check, "Module 'planner' has a failing schedule 'job': internal error: no next time");
        Assert.Equal("failing", $"{(await host.RowAsync(List, "job"))["state"]}");
        await host.SetAsync("interval", "1");
        await TestKit.Hosting.PlannerModule.UntilNextRunAsync(host.Journal, Token);
        await ReplaceTimingAsync(host, static () => { });
        await host.UntilCheckAsync(Check, null);
    }

    [Fact]
    public async Task A_stalled_scheduler_is_reported_with_the_schedule_that_stalls_it()
    {
        var clock = new JumpingClock();
        using var release = new ManualResetEventSlim();
        await using var host = await PlannerHost.StartAsync(clock);

        await ReplaceTimingAsync(host, () =>
        {
            clock.Jump(WorkLoop.StallTimeout);
            release.Wait(Eventually.Limit, Token);
        });

        await host.UntilCheckAsync(Check, "stalled for more than 30 s on the schedule 'job' of module 'planner'");
        Assert.Equal(-Errno.TryAgain, (await host.SayAsync(List)).Code);
        Assert.True((await host.SayAsync("module schedule pause planner job")).IsSuccess);
        release.Set();
        await host.UntilCheckAsync(Check, null);
    }

    /// <summary>No declaration is known to make a timing fail, so the test plants one.</summary>
    private static Task ReplaceTimingAsync(PlannerHost host, Action onNext)
    {
        var schedules = ImmutableCollectionsMarshal.AsArray(host.Test.Host.FindAgent("planner")!.Declarations.Items)!;
        var job = Array.FindIndex(schedules, static schedule => schedule.Item.Name == "job");
        schedules[job].Item = (ScheduleDeclaration)schedules[job].Item with { Timing = new ScriptedTiming(onNext) };
        return host.SetAsync("interval", "0"); // Wakes the scheduler.
    }

    private sealed class ScriptedTiming(Action onNext) : ScheduleTiming
    {
        public override string Rule => "scripted";

        public override TimeSpan ToleratedClockStep(DateTimeOffset handled) => TimeSpan.MaxValue;

        public override DateTimeOffset? Next(DateTimeOffset cursor, DateTimeOffset notBefore)
        {
            onNext();
            return null;
        }

        public override DateTimeOffset Latest(DateTimeOffset first, DateTimeOffset now) => first;
    }

    private sealed class JumpingClock : TimeProvider
    {
        private long _ahead;

        public void Jump(TimeSpan ahead) => Volatile.Write(ref _ahead, (long)ahead.TotalSeconds * TimestampFrequency);

        public override long GetTimestamp() => base.GetTimestamp() + Volatile.Read(ref _ahead);
    }
}
