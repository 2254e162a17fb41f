using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Jobs;

/// <summary>The job <c>copy</c> runs two steps at once. Its key selects how a step ends after its job was cancelled.</summary>
public sealed class LongStepTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Steps_report_progress_without_a_write_while_a_third_job_shows_that_it_waits()
    {
        await using var host = await WalkerHost.StartAsync();
        await host.RunAsync("walker copy state,throw,nothing");
        await host.UntilCallsAsync(2);

        await host.UntilAsync("message", "copying", "copy/throw");
        await host.Backend.UntilAsync(static backend => backend.Progress.Count == 2, "both are in 'ceph -s'", Eventually.Limit);
        Assert.Matches(
            "copy/state +running +50% .* copying\n.*\n.*copy/nothing +waiting +- .* waiting for a free slot",
            (await host.RunAsync("module job ls")).OutputText);
        Assert.Equal("running 0.5 None", (await host.RunAsync("walker get state")).OutputText);
        Assert.Equal("None", (await host.RunAsync("walker get other")).OutputText);
        Assert.All(new JobStore(host.Backend, "walker").Peek(), static job => Assert.Equal((null, ""), (job.Progress, job.Message)));
        Assert.Matches("job 'copy/throw' +ok +health mute", (await host.RunAsync("module actions walker")).OutputText);
    }

    [Theory]
    [InlineData("state", "undo7")]
    [InlineData("throw", "undo0")]
    [InlineData("nothing", "undo0")]
    public async Task A_cancelled_step_may_end_in_any_way_and_only_then_the_cleanup_starts(string key, string cleanup)
    {
        await using var host = await WalkerHost.StartAsync();
        await host.BehaveAsync("hold");
        await host.RunAsync($"walker copy {key}");
        await host.UntilCallsAsync(key);

        await host.RunAsync($"module job cancel walker copy/{key}");
        await host.UntilAsync("message", "stopping", $"copy/{key}");
        await host.UntilAsync("waiting_for", JobStatus.PreviousStep, $"copy/{key}");
        Assert.Equal(key, host.Calls);
        await host.BehaveAsync(null);

        await host.UntilAsync("status", "cancelled", $"copy/{key}");
        Assert.Equal($"{key} {cleanup}", host.Calls);
        Assert.DoesNotContain("failed", (await host.RunAsync("module logs walker")).OutputText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Observed_steps_run_at_once_too()
    {
        await using var host = await WalkerHost.StartAsync();
        await host.RunAsync("module mode walker observe");
        await host.RunAsync("walker copy state,throw");

        await host.UntilAsync("message", "copying", "copy/state");
        await host.UntilAsync("message", "copying", "copy/throw");
    }

    [Fact]
    public async Task A_failed_job_shows_its_reason_and_is_cleaned_up_only_when_it_is_cancelled()
    {
        await using var host = await WalkerHost.StartWithJobAsync();
        string Metrics() => Encoding.UTF8.GetString(host.Test.Host.FindDocument("module_metrics")!.Json.Span);

        await host.StepAsync("give up");
        Assert.True((bool)(await host.UntilAsync("error", "no way"))["finished"]!);
        Assert.Matches("walk/a +failed +25% .* no way", (await host.RunAsync("module job ls")).OutputText);
        Assert.Matches("failed +job failed walk/a +# no way", (await host.RunAsync("module actions walker")).OutputText);
        await Eventually.SeeAsync(Metrics, static text => text.Contains("""["walk/a","failed"]""", StringComparison.Ordinal), "it", Token);
        Assert.Equal(-Errno.Invalid, (await host.RunAsync("module job resume walker walk/a")).Code);
        Assert.Equal("0 1", host.Calls);

        await host.ChangeAsync("cancel");
        await host.UntilAsync("status", "cancelled");
        Assert.Equal("0 1 undo1", host.Calls);
    }
}
