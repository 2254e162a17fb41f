using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ScheduleTests
{
    [Fact]
    public async Task Each_kind_of_schedule_is_declared()
    {
        await using var host = await FakeModuleHost.StartAsync<Clocked>();

        var declared = host.Declarations["schedules"]!.AsArray().ToDictionary(static one => $"{one!["name"]}", static one => one!);

        Assert.Equal("1h30m", (string?)declared["fixed"]["every"]);
        Assert.Equal("poll_interval", (string?)declared["poll"]["every_option"]);
        Assert.Equal(("0 2 * * *", "Europe/Berlin"), ((string?)declared["night"]["cron"], (string?)declared["night"]["timezone"]));
    }

    [Theory]
    [InlineData("night", null, "timer", "night 01:30 after never")]
    [InlineData("fixed", 4200, "timer", "fixed 01:30 after 01:10")]
    [InlineData("poll", null, "manual", "poll 01:30 after never by hand")]
    public async Task A_run_gets_its_times_and_its_trigger(string name, int? previous, string trigger, string expected)
    {
        await using var host = await FakeModuleHost.StartAsync<Clocked>();
        var run = new JsonObject { ["name"] = name, ["due"] = 5400, ["previous"] = previous, ["trigger"] = trigger };

        await host.CallAsync("schedule", run, TestContext.Current.CancellationToken);

        Assert.Equal([expected], host.Module.Runs);
    }

    [Fact]
    public async Task The_option_of_an_interval_reaches_its_property()
    {
        await using var host = await FakeModuleHost.StartAsync<Clocked>();

        await host.SetOptionAsync("poll_interval", "600");

        Assert.Equal(TimeSpan.FromMinutes(10), host.Module.PollInterval);
    }

    [Fact]
    public async Task A_failed_run_is_reported_with_its_stack_trace()
    {
        await using var host = await FakeModuleHost.StartAsync<Failing>();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => host.RunScheduleAsync("check"));

        Assert.Contains("no luck", error.Message, StringComparison.Ordinal);
        Assert.Contains(nameof(Failing.Check), error.Traceback, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shutdown_cancels_a_run_and_waits_for_it_before_exporting_state()
    {
        await using var host = await FakeModuleHost.StartAsync<Slow>();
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
        await Loading.FailsAsync<AsyncVoid>("is async void");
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

        private void Note(ScheduleRun run) =>
            Runs.Add($"{run.Name} {Clock(run.Due)} after {Clock(run.Previous)}{(run.IsManual ? " by hand" : "")}");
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

    private sealed class AsyncVoid : MgrModule
    {
        [Schedule(Every = "5m")]
        public static async void Check() => await Task.Yield();
    }
}
