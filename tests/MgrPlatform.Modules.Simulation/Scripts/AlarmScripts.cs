using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>How long a health check outlives the run that has set it.</summary>
internal static class AlarmScripts
{
    private const string Alarm = "BACKUP_OLD";

    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a schedule's alarm outlasts a reload until the schedule succeeds", s => UntilSuccessAsync(s, ReloadAsync)),
        ("a schedule's alarm outlasts a crash until the schedule succeeds", s => UntilSuccessAsync(s, static s => s.RestartAsync())),
        ("a schedule's alarm outlasts two failovers until the schedule succeeds", s => UntilSuccessAsync(s, FailOverTwiceAsync)),
        ("a schedule's alarm is still the schedule's after a command has repeated it", s => UntilSuccessAsync(s, RepeatAndReloadAsync)),
        ("a schedule's alarm reaches a successor whose view lags", LaggingSuccessorAsync),
        ("a schedule's alarm is stored although the first write fails", FailedWriteAsync),
        ("a schedule's alarm ends when the module sets other checks", s => EndAsync(s, ClearAsync)),
        ("a schedule's alarm ends when the module drops the schedule", s => EndAsync(s, DropScheduleAsync)),
        ("a schedule's alarm ends when the module is disabled", s => EndAsync(s, DisableAsync)),
        ("a schedule that sets no checks keeps the alarm of its own run", OwnAlarmAsync),
        ("a command's alarm outlasts a reload for less than a minute", s => BrieflyAsync(s, ReloadAsync)),
        ("a command's alarm outlasts a failover for less than a minute", s => BrieflyAsync(s, FailOverAsync)),
        ("a notification's alarm lasts after a reload", s => RaisedAgainAsync(s, ReloadAsync)),
        ("a notification's alarm lasts after a crash", s => RaisedAgainAsync(s, static s => s.RestartAsync())),
        ("a notification's alarm lasts after a failover", s => RaisedAgainAsync(s, FailOverAsync)),
        ("a notification's alarm lasts until the statistics are complete", CollectingAsync),
        ("a notification's alarm lasts while its handler fails", FailingHandlerAsync),
        ("a notification's alarm lasts while the module cannot start", BrokenCodeAsync),
        ("a notification's alarm ends if the next run does not raise it", NotRaisedAgainAsync),
    ];

    private static string Shown(Script s) => s.World.Monitors.Active?.Alarms.GetValueOrDefault(Module) ?? "";

    private static async Task UntilSuccessAsync(Script s, Func<Script, Task> replace)
    {
        await RaiseAsync(s);
        var lastRun = s.World.History.LastScheduleRun;
        await KeepsAlarmAsync(s, replace);
        await KeepsAlarmAsync(s, static s => s.WaitAsync(100));
        Expect(s.World.History.LastScheduleRun == lastRun, "no early run of the schedule");

        s.World.SchedulesFail = true;
        await KeepsAlarmAsync(s, static s => s.ReplyAsync(RunScheduleAsync(s), Errno.InputOutput));
        s.World.SchedulesFail = false;
        await s.ReplyAsync(RunScheduleAsync(s), errno: 0);
        await StaysClearAsync(s, seconds: 1);
    }

    private static async Task LaggingSuccessorAsync(Script s)
    {
        s.World.ViewLag = 3;
        await RaiseAsync(s, settleSeconds: 1.5);
        await FailOverAsync(s);
        await s.WaitAsync(100);
        Expect(Shown(s) == Alarm, "the alarm");
    }

    private static async Task FailedWriteAsync(Script s)
    {
        var write = s.Hold(@"set mgr/\.health/notes");
        await RaiseAsync(s);
        await s.ReachAsync(write);
        write.Fail();
        await s.WaitAsync(10);
        await KeepsAlarmAsync(s, FailOverAsync);
    }

    private static async Task EndAsync(Script s, Func<Script, Task> end)
    {
        await RaiseAsync(s);
        await KeepsAlarmAsync(s, FailOverAsync);
        await end(s);
        await StaysClearAsync(s, seconds: 60);
    }

    private static async Task OwnAlarmAsync(Script s)
    {
        await RaiseAsync(s);
        await s.ReplyAsync(RunScheduleAsync(s), errno: 0);
        await KeepsAlarmAsync(s, static s => s.WaitAsync(100));
    }

    private static async Task BrieflyAsync(Script s, Func<Script, Task> replace)
    {
        await RaiseAsync(s, static s => s.Call());
        await KeepsAlarmAsync(s, static s => s.WaitAsync(100));
        await KeepsAlarmAsync(s, replace);
        await KeepsAlarmAsync(s, static s => s.WaitAsync(40));
        await StaysClearAsync(s, seconds: 18);
    }

    private static async Task RaisedAgainAsync(Script s, Func<Script, Task> replace)
    {
        await WatchAsync(s);
        await KeepsAlarmAsync(s, replace);
        await KeepsAlarmAsync(s, static s => s.WaitAsync(200));
        Expect(s.Serving!.Notifications == 1, "one notification", s.Serving.Notifications);
    }

    /// <summary>The module is notified of a new map meanwhile, and sees no fault in the incomplete statistics.</summary>
    private static async Task CollectingAsync(Script s)
    {
        await WatchAsync(s);
        SetCollecting(s, true);
        await KeepsAlarmAsync(s, FailOverAsync);
        await KeepsAlarmAsync(s, static s => s.WaitAsync(100));
        Expect(s.Serving!.Notifications == 0, "no early notification");
        s.World.Alarm = "";
        NotifyOfOsdMap(s);
        await KeepsAlarmAsync(s, static s => s.WaitAsync(100));

        SetCollecting(s, false);
        await s.UntilAsync(() => s.Serving.Notifications == 2 && Shown(s) == "", "another notification, and no alarm", seconds: 10);
    }

    private static async Task FailingHandlerAsync(Script s)
    {
        await WatchAsync(s);
        s.World.NotificationsFail = true;
        await KeepsAlarmAsync(s, ReloadAsync);
        await KeepsAlarmAsync(s, static s => s.WaitAsync(200));
        (s.World.NotificationsFail, s.World.Alarm) = (false, null);
        NotifyOfOsdMap(s);
        await StaysClearAsync(s, seconds: 60);
    }

    private static async Task BrokenCodeAsync(Script s)
    {
        await WatchAsync(s);
        s.World.Operator.Publish(s.Version(change: static code => code with { IsBroken = true }));
        await s.WaitAsync(10);
        s.FailOver();
        await s.WaitAsync(200);
        Expect(s.Serving is null && Shown(s) == Alarm, "the alarm, and no run");
    }

    private static async Task NotRaisedAgainAsync(Script s)
    {
        await WatchAsync(s);
        s.World.Alarm = null;
        await KeepsAlarmAsync(s, ReloadAsync);
        await StaysClearAsync(s, seconds: 60);
    }

    private static async Task WatchAsync(Script s)
    {
        s.Traits = Traits.RaisesAlarm | Traits.WatchesOsdMap;
        await s.SaveAsync(s.Version());
        s.World.Alarm = Alarm;
        NotifyOfOsdMap(s);
        await s.WaitAsync(5);
    }

    private static void NotifyOfOsdMap(Script s) =>
        s.Active.View.Announce(new BackendEvent.Notified(NotifyTypes.OsdMap, JsonValue.Create(""), 1));

    private static void SetCollecting(Script s, bool collecting) =>
        s.World.Monitors.Documents.Publish("stats_status", JsonSerializer.SerializeToUtf8Bytes(new { collecting }));

    /// <summary>Afterwards the module sets no checks, like one that only reports problems.</summary>
    private static async Task RaiseAsync(Script s, Func<Script, Task<CommandResult>>? raise = null, double settleSeconds = 5)
    {
        s.Traits = Traits.RaisesAlarm;
        await s.SaveAsync(s.Version());
        s.World.Alarm = Alarm;
        await s.ReplyAsync((raise ?? RunScheduleAsync)(s), errno: 0);
        s.World.Alarm = null;
        await s.WaitAsync(settleSeconds);
    }

    private static async Task KeepsAlarmAsync(Script s, Func<Script, Task> meanwhile)
    {
        var before = s.World.AllClears;
        await meanwhile(s);
        Expect(Shown(s) == Alarm && s.World.AllClears == before, "no all-clear");
    }

    /// <summary>The next manager must not bring the alarm back.</summary>
    private static async Task StaysClearAsync(Script s, double seconds)
    {
        await s.UntilAsync(() => Shown(s) == "", "the end of the alarm", seconds);
        await s.WaitAsync(5);
        await FailOverAsync(s);
        Expect(Shown(s) == "", "no alarm after a failover", Shown(s));
    }

    private static Task<CommandResult> RunScheduleAsync(Script s) =>
        s.Call(new JsonObject { ["prefix"] = "module schedule run", ["module"] = Module, ["schedule"] = "daily" });

    private static Task ReloadAsync(Script s) => s.ReplyAsync(s.Command("module reload"), errno: 0);

    private static Task FailOverAsync(Script s)
    {
        var old = s.Active;
        s.FailOver();
        return s.UntilAsync(() => s.Serving is { } run && run.Term != old, "a start on the other manager");
    }

    private static async Task FailOverTwiceAsync(Script s)
    {
        await FailOverAsync(s);
        await FailOverAsync(s);
    }

    private static async Task RepeatAndReloadAsync(Script s)
    {
        s.World.Alarm = Alarm;
        await s.AddAsync();
        s.World.Alarm = null;
        await ReloadAsync(s);
    }

    private static async Task ClearAsync(Script s)
    {
        s.World.Alarm = "";
        await s.AddAsync();
    }

    private static Task DropScheduleAsync(Script s) => s.SaveAsync(s.Version(change: static code => code with { Daily = "other" }));

    private static async Task DisableAsync(Script s)
    {
        s.World.Operator.Disable(Module);
        await s.UntilAsync(() => s.Serving is null && Shown(s) == "", "the end of the alarm", seconds: 5);
        s.World.Operator.Enable(Module);
    }
}
