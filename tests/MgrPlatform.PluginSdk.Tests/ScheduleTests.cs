using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ScheduleTests
{
    [Fact]
    public async Task Advancing_the_clock_runs_the_due_schedules_in_order()
    {
        await using var host = await TestHost.StartAsync<Clocked>();

        await host.AdvanceAsync(TimeSpan.FromMinutes(89));
        Assert.Equal(["night 01:00 after never"], host.Module.Runs);
        await host.AdvanceAsync(TimeSpan.FromMinutes(91));

        Assert.Equal(["night 01:00 after never", "fixed 01:30 after never", "fixed 03:00 after 01:30"], host.Module.Runs);
    }

    [Fact]
    public async Task A_manual_run_does_not_move_the_timer()
    {
        await using var host = await TestHost.StartAsync<Clocked>();
        await host.AdvanceAsync(TimeSpan.FromMinutes(70));

        await host.RunScheduleAsync("fixed");
        await host.AdvanceAsync(TimeSpan.FromMinutes(20));

        Assert.Equal(["fixed 01:10 after never by hand", "fixed 01:30 after 01:10"], host.Module.Runs.Skip(1));
    }

    [Fact]
    public async Task An_option_sets_the_interval_and_missed_runs_merge()
    {
        await using var host = await TestHost.StartAsync<Clocked>();
        await host.AdvanceAsync(TimeSpan.FromMinutes(30));
        Assert.Empty(host.Module.Runs);

        await host.SetOptionAsync("poll_interval", "10m");
        await host.AdvanceAsync(TimeSpan.FromMinutes(10));

        Assert.Equal(TimeSpan.FromMinutes(10), host.Module.PollInterval);
        Assert.Equal(["poll 00:30 after never", "poll 00:40 after 00:30"], host.Module.Runs);
    }

    [Fact]
    public async Task A_failed_run_fails_the_test_with_its_stack_trace()
    {
        await using var host = await TestHost.StartAsync<Failing>();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => host.AdvanceAsync(TimeSpan.FromHours(1)));

        Assert.Contains("no luck", error.Message, StringComparison.Ordinal);
        Assert.Contains(nameof(Failing.Check), error.Traceback, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shutdown_cancels_a_run_and_waits_for_it_before_exporting_state()
    {
        await using var host = await TestHost.StartAsync<Slow>();
        var run = host.RunScheduleAsync("work");
        await host.Module.Started.Task;

        var state = await host.StopAsync(ShutdownReason.Reload);

        Assert.True((bool)state!);
        Assert.Equal(-ErrorCode.Canceled, (await Assert.ThrowsAsync<ModuleCallException>(() => run)).Errno);
    }

    [Fact]
    public async Task A_bad_declaration_fails_the_load_and_names_the_mistake()
    {
        await Loading.FailsAsync<TwoKinds>("TwoKinds.Check is a schedule and needs exactly one of");
        await Loading.FailsAsync<UnknownOption>("'pause', which is not a property with [ModuleOption]");
        await Loading.FailsAsync<TooOften>("'10ms' is not an interval");
        await Loading.FailsAsync<BadCron>("schedule 'check'");
        await Loading.FailsAsync<AsyncVoid>("is async void");
    }

    [Fact]
    public void Cron_times_are_those_of_the_manager()
    {
        var cases = JsonElement.Parse(File.ReadAllText(TestFiles.Find("plugin-sdk/protocol/cron-cases.json")));
        Assert.NotEqual(0, cases.GetArrayLength());
        Assert.All(cases.EnumerateArray(), sample =>
        {
            var times = new CronTimes(Replies.Text(sample, "cron")!, Replies.Text(sample, "timezone"));
            var time = sample.GetProperty("after").GetDateTimeOffset();
            foreach (var expected in sample.GetProperty("next").EnumerateArray())
            {
                time = times.Next(time)!.Value;
                Assert.Equal(expected.GetDateTimeOffset(), time);
            }
        });
    }

    private sealed class Clocked : MgrModule
    {
        public List<string> Runs { get; } = [];

        [ModuleOption]
        public TimeSpan PollInterval { get; private set; }

        [Schedule(Every = "1h30m")]
        public void Fixed(ScheduleRun run) => Note(run);

        [Schedule(EveryOption = nameof(PollInterval))]
        public void Poll(ScheduleRun run) => Note(run);

        [Schedule(Name = "night", Cron = "0 2 * * *", TimeZone = "Europe/Berlin")]
        public void Nightly(ScheduleRun run) => Note(run);

        private static string Clock(DateTimeOffset? time) => time?.ToString("HH:mm", CultureInfo.InvariantCulture) ?? "never";

        private void Note(ScheduleRun run)
        {
            Assert.Equal(Host.Time.GetUtcNow(), run.Due);
            Runs.Add($"{run.Name} {Clock(run.Due)} after {Clock(run.Previous)}{(run.IsManual ? " by hand" : "")}");
        }
    }

    private sealed class Slow : MgrModule
    {
        private bool _hasEnded;

        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        [Schedule(Every = "1h")]
        public async Task WorkAsync(CancellationToken cancellationToken)
        {
            Started.SetResult();
            await Task.Delay(Timeout.Infinite, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            _hasEnded = true;
            cancellationToken.ThrowIfCancellationRequested();
        }

        protected override Task<JsonNode?> ExportStateAsync(CancellationToken cancellationToken) => Task.FromResult<JsonNode?>(_hasEnded);
    }

    private sealed class Failing : MgrModule
    {
        [Schedule(Every = "5m")]
        public static void Check() => throw new InvalidOperationException("no luck");
    }

    private sealed class TwoKinds : MgrModule
    {
        [Schedule(Every = "5m", Cron = "* * * * *")]
        public static int Check() => 0;
    }

    private sealed class UnknownOption : MgrModule
    {
        [Schedule(EveryOption = "pause")]
        public static int Check() => 0;
    }

    private sealed class TooOften : MgrModule
    {
        [Schedule(Every = "10ms")]
        public static int Check() => 0;
    }

    private sealed class BadCron : MgrModule
    {
        [Schedule(Cron = "0 25 * * *")]
        public static int Check() => 0;
    }

    private sealed class AsyncVoid : MgrModule
    {
        [Schedule(Every = "5m")]
        public static async void Check() => await Task.Yield();
    }
}
