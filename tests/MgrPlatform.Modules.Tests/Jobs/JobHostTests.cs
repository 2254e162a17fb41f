using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Tests.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Jobs;

[Trait("tier", "slow")]
public sealed class JobHostTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_step_that_a_reload_or_a_crash_interrupts_is_repeated_with_the_stored_state()
    {
        await using var host = await WalkerHost.StartWithJobAsync();
        await host.StepAsync("hold");
        await host.UntilCallsAsync("0 1");

        await host.RunAsync("module reload walker");
        await host.UntilCallsAsync("0 1 1");
        await host.BehaveAsync(null);
        Assert.Equal(2, (int)(await host.UntilAsync("state", "2"))["steps"]!);

        await host.StepAsync("crash");
        await host.UntilCheckAsync("has a failing job 'walk/a': it was interrupted, because the module exited");
        await host.StepAsync();
        await host.UntilAsync("state", "3");
        await host.UntilCheckAsync(null);
        await host.StepAsync();

        await host.UntilAsync("status", "done");
        Assert.Equal("0 1 1 2 2 3", host.Calls);
        await host.Backend.UntilAsync(static backend => backend.Progress.IsEmpty, "the progress event is gone", Eventually.Limit);
    }

    [Theory]
    [InlineData(false, "the monitors")]
    [InlineData(true, "the sidecar's store")]
    public async Task A_result_that_arrives_in_an_outage_is_stored_afterwards_and_no_change_is_acknowledged_meanwhile(
        bool isSidecar, string store)
    {
        await using var host = await WalkerHost.StartWithJobAsync(isSidecar);
        await host.StepAsync("hold");
        await host.UntilCallsAsync("0 1");

        host.Backend.IsStoreDown = true;
        await host.BehaveAsync(null);
        await host.UntilAsync("waiting_for", store);
        await host.UntilCheckAsync("the monitors did not respond");
        Assert.False((await host.RunAsync("module job pause walker walk/a")).IsSuccess);
        host.Backend.IsStoreDown = false;

        Assert.Equal("running", $"{(await host.UntilAsync("state", "2"))["status"]}");
        Assert.Equal("0 1", host.Calls);
        await host.UntilCheckAsync(null);
    }

    [Fact]
    public async Task After_a_failover_only_the_new_manager_continues_and_it_waits_for_statistics()
    {
        const string Collecting = """{"collecting": true}""";
        await using var old = await WalkerHost.StartWithJobAsync();
        old.Backend.Publish("stats_status", Collecting);
        await old.StepAsync();
        old.Backend.ActiveEpoch = null;
        old.Backend.Publish("stats_status", "{}");
        await old.UntilCheckAsync("no longer active");

        await using var next = await WalkerHost.StartAsync(backend =>
        {
            backend.ActiveEpoch = 2;
            backend.Publish("stats_status", Collecting);
            backend.SetStore(["mgr/.jobs/walker/walk/a/1"], old.Backend.Store["mgr/.jobs/walker/walk/a/1"]);
        });
        await next.UntilAsync("waiting_for", "OSD statistics");
        next.Backend.HasMonitorSession = false;
        await next.UntilAsync("waiting_for", "the monitors");
        next.Backend.HasMonitorSession = true;
        Assert.Empty(next.Calls);
        next.Backend.Publish("stats_status", "{}");

        await next.UntilAsync("state", "2");
        Assert.Equal(("0", "1"), (old.Calls, next.Calls));
    }

    [Fact]
    public async Task Cancelling_waits_for_the_step_and_retries_the_cleanup()
    {
        await using var host = await WalkerHost.StartWithJobAsync();
        await host.StepAsync("hold");
        await host.UntilCallsAsync("0 1");
        await host.ChangeAsync("cancel");
        await host.BehaveAsync(null);
        await host.UntilAsync("status", "cancelled");
        Assert.Equal("0 1 undo2", host.Calls);

        await host.RunAsync("walker start a");
        await host.UntilAsync("state", "1");
        await host.BehaveAsync("fail");
        await host.ChangeAsync("cancel");
        await host.UntilCheckAsync("cannot undo");
        await host.StepAsync();
        await host.UntilAsync("status", "cancelled");
        Assert.Equal("0 1 undo2 0 undo1", host.Calls);
    }

    [Fact]
    public async Task Bad_requests_and_results_are_reported_and_keep_the_state()
    {
        await using var host = await WalkerHost.StartWithJobAsync();
        Assert.Equal(-Errno.Busy, (await host.RunAsync("walker start a")).Code);
        Assert.StartsWith("the job's key is 'a/1'", (await host.RunAsync("walker start a/1")).Status, StringComparison.Ordinal);
        Assert.Equal(-Errno.NotFound, (await host.RunAsync("module job pause walker walk")).Code);

        (string Behavior, string Detail)[] cases =
        [
            ("fail", "ZeroDivisionError"), ("forget", "must return a JobStep"), ("grow", "has 50002 bytes"), ("block", "blocked job"),
        ];
        foreach (var (behavior, detail) in cases)
        {
            await host.StepAsync(behavior);
            await host.UntilCheckAsync(detail);
        }

        Assert.Matches("walker +walk/a +blocked +25% .* no room", (await host.RunAsync("module job ls")).OutputText);
        await host.ChangeAsync("pause");
        await host.UntilCheckAsync(null);
        Assert.Equal("0 1 1 1 1", host.Calls);

        await host.RunAsync("module secret set walker token", "open+sesame"u8.ToArray());
        await host.StepAsync("leak");
        Assert.DoesNotContain("sesame", $"{await host.UntilAsync("message", "***")}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_observed_job_is_in_the_action_log_and_the_progress_and_can_be_removed_without_its_module()
    {
        await using var host = await WalkerHost.StartAsync();
        await host.RunAsync("module mode walker observe");
        await host.RunAsync("walker start a");
        await host.Backend.UntilAsync(static backend => !backend.Progress.IsEmpty, "there is a progress event", Eventually.Limit);

        var progress = host.Backend.Progress["job/walker/walk/a"];
        Assert.Equal(("Walking", "running (observed), 25%"), (progress.Message, progress.Bar));
        var actions = (await host.RunAsync("module actions walker")).OutputText;
        Assert.Matches("command 'walker start' .* job start walk/a", actions);
        Assert.Matches("job 'walk/a' +observed +health mute", actions);
        Assert.Empty(host.Calls);

        host.Backend.Disable("walker");
        await host.Test.UntilAsync("walker", static module => module.State == ModuleState.Disabled, "disabled");
        await host.UntilAsync("waiting_for", "the module");
        await host.RunAsync("module job cancel walker walk/a --force");
        await host.UntilAsync("status", "cancelled");
        Assert.True((await host.RunAsync("module purge walker --yes-i-really-mean-it")).IsSuccess);
        Assert.Empty(host.Backend.Store.Below(JobStore.Prefix));
        Assert.Equal("[]", (await host.RunAsync("module job ls --format json")).OutputText.Trim());
    }

    [Fact]
    public async Task An_observed_job_makes_no_change_in_act_mode_and_can_only_be_cancelled()
    {
        await using var host = await WalkerHost.StartAsync(static backend => backend.Publish("stats_status", """{"collecting": true}"""));
        await host.RunAsync("module mode walker observe");
        await host.RunAsync("walker start a");
        Assert.Contains("\"observed\":true", host.Backend.Store["mgr/.jobs/walker/walk/a/1"], StringComparison.Ordinal);
        await host.RunAsync("module mode walker act");
        host.Backend.Publish("stats_status", "{}");

        Assert.Contains("observe mode", $"{(await host.UntilAsync("status", "paused"))["message"]}", StringComparison.Ordinal);
        Assert.Equal(-Errno.PermissionDenied, (await host.RunAsync("module job resume walker walk/a")).Code);
        await host.RunAsync("module mode walker observe");
        await host.StepAsync();
        await host.UntilAsync("state", "1");
        await host.RunAsync("module mode walker act");
        Assert.Contains("without its clean-up", (await host.RunAsync("module job cancel walker walk/a")).Status, StringComparison.Ordinal);

        await host.UntilAsync("status", "cancelled");
        Assert.Empty(host.Calls);
        await host.RunAsync("walker start a");
        await host.UntilCallsAsync("0");
    }

    [Fact]
    public async Task A_real_job_and_its_cleanup_wait_while_the_module_is_observed()
    {
        const string Remedy = "run: ceph module mode walker act";
        await using var host = await WalkerHost.StartWithJobAsync();
        await host.RunAsync("module mode walker observe");
        await host.UntilCheckAsync(Remedy);
        await host.StepAsync();
        Assert.Equal("1", $"{(await host.UntilAsync("waiting_for", "act mode"))["state"]}");
        await host.RunAsync("module mode walker act");
        await host.UntilAsync("state", "2");
        await host.UntilCheckAsync(null);

        await host.RunAsync("module mode walker observe");
        Assert.EndsWith(Remedy, (await host.RunAsync("module job cancel walker walk/a")).Status, StringComparison.Ordinal);
        await host.UntilCheckAsync(Remedy);
        await host.RunAsync("module mode walker act");

        await host.UntilAsync("status", "cancelled");
        Assert.Equal("0 1 undo2", host.Calls);
    }

    [Fact]
    public async Task Two_stuck_jobs_of_one_module_do_not_count_as_two_modules()
    {
        await using var host = await WalkerHost.StartWithJobAsync();
        await host.StepAsync("block");
        await host.RunAsync("walker start b");

        await host.UntilCheckAsync("Module 'walker' has a blocked job 'walk/a': no room (and 1 more)");
    }

    [Fact]
    public async Task A_purge_names_the_job_and_waits_for_its_step_and_for_the_modules_shutdown()
    {
        await using var host = await WalkerHost.StartWithJobAsync();
        await host.StepAsync("hold");
        await host.UntilCallsAsync("0 1");

        host.Backend.Disable("walker");
        var result = await host.RunAsync("module purge walker --yes-i-really-mean-it");

        Assert.EndsWith("and the unfinished job 'walk/a' without any clean-up\n", result.OutputText, StringComparison.Ordinal);
        await host.Test.UntilAsync("walker", static module => module.State == ModuleState.Disabled, "disabled");
        Assert.Equal(["mgr/.purges/walker"], host.Backend.Store.Keys.Where(static key => key.Contains("walker", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_job_is_in_the_metrics_and_in_Cephs_progress_module_until_it_ends()
    {
        await using var host = await WalkerHost.StartWithJobAsync();
        string Metrics() => Encoding.UTF8.GetString(host.Test.Host.FindDocument("module_metrics")!.Json.Span);
        Task UntilEventAsync(string text) => host.Backend.UntilAsync(
            backend => backend.Store.GetValueOrDefault("mgr/progress/walker/walk/a/1") == text, text, Eventually.Limit);

        host.Backend.Enable("progress");
        await UntilEventAsync("Walking 0.25");
        Assert.Matches("""job_status.*\["walk/a","running"],"value":1}.*job_progress.*\["walk/a"],"value":0.25}""", Metrics());

        await host.ChangeAsync("cancel");
        await UntilEventAsync("cancelled");
        await Eventually.SeeAsync(Metrics, static metrics => metrics == "{}", "the metrics are gone", Token);
    }

    [Fact]
    public async Task An_upgrade_that_breaks_a_job_is_rolled_back_and_a_good_one_finishes_it()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", more: WithStep("next(message='first', after_s=1)")));
        await UntilListedAsync(host, "first");

        await host.RefusesAsync("module upgrade hello --watch-seconds 120", host.Package("2.0.0", more: WithStep("gone()")), "restored");
        await host.AskAsync("module job pause hello work");
        await host.AskAsync("module upgrade hello", host.Package("3.0.0", more: WithStep("done(job.state)")));
        await host.AskAsync("module job resume hello work");

        await UntilListedAsync(host, "kept");
    }

    [Fact]
    public async Task No_package_command_removes_the_code_of_an_unfinished_job_without_naming_the_job()
    {
        const string Job = "the unfinished job 'work'";
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        await host.AskAsync("module upgrade hello", host.Package("2.0.0", more: WithStep("next(message='first', after_s=3600)")));
        await UntilListedAsync(host, "first");
        var withoutJob = host.Package("3.0.0");

        Assert.Contains(Job, await host.AskAsync("module upgrade hello --dry-run", withoutJob), StringComparison.Ordinal);
        await host.RefusesAsync("module upgrade hello", withoutJob, $"hello 3.0.0 has no code for {Job}, so nothing was changed");
        await host.RefusesAsync("module rollback hello --from 2.0.0", null, $"hello 1.0.0 has no code for {Job}, so nothing was changed");
        await host.RefusesAsync("module rollback hello --from 2.0.0 --dry-run", null, $"hello 1.0.0 has no code for {Job}");
        Assert.Contains(Job, await host.AskAsync("module remove hello"), StringComparison.Ordinal);
        Assert.Contains($"but it has no code for {Job}", await host.AskAsync("module install", withoutJob), StringComparison.Ordinal);
        await host.UntilHealthAsync("MGR_MODULE_JOB", "no longer declares the job 'work'");
    }

    private static string WithStep(string result) => $"""
        import mgrp
            def serve(self): self.mgrp.list_jobs() or self.mgrp.start_job("work", state="kept")
            @mgrp.job()
            def work(self, job): return self.mgrp.JobStep.{result}
        """;

    private static Task<string> UntilListedAsync(PackageHost host, string text) => Eventually.SeeAsync(
        () => host.AskAsync("module job ls"), list => list.Contains(text, StringComparison.Ordinal), text, Token);
}
