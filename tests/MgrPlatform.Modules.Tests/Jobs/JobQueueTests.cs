using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Jobs;

namespace MgrPlatform.Modules.Tests.Jobs;

/// <summary>The machine with a store that never fails. The kind <c>copy</c> has a concurrency of 2.</summary>
public sealed class JobQueueTests
{
    private readonly JobMachine _machine = new();
    private readonly List<string> _calls = [];
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private CommandResult? _reply;
    private int _writes;

    private JobContext Context => new(_now, TimeSpan.Zero, CanRun: true, new Dictionary<string, int> { ["copy"] = 2 });

    [Fact]
    public void A_kind_with_a_concurrency_has_its_own_slots_and_the_others_share_one()
    {
        Start("copy/1", "copy/2", "copy/3", "scan/1", "trim/1");
        Assert.Equal(["copy/1", "copy/2", "scan/1"], _calls);

        End("scan/1", JobStep.Done);
        End("copy/2", JobStep.Done);
        Assert.Equal(["trim/1", "copy/3"], _calls[3..]);
    }

    [Fact]
    public void The_step_that_has_been_due_longest_runs_first_but_after_a_cleanup()
    {
        Start("scan/1", "scan/2", "scan/3", "scan/4");
        Request(new JobRequest.Resume("scan/2"));
        Request(new JobRequest.Cancel("scan/4", SkipsCleanup: false));

        End("scan/1", JobStep.Next);
        End("scan/4", JobStep.CleanedUp);
        End("scan/2", JobStep.Done);
        End("scan/3", JobStep.Done);

        Assert.Equal(["scan/1", "scan/4", "scan/2", "scan/3", "scan/1"], _calls);
    }

    [Fact]
    public void A_module_has_1000_unfinished_jobs_and_those_that_wait_cause_no_write_and_no_timer()
    {
        Start([.. Enumerable.Range(0, 1001).Select(static key => $"scan/{key}")]);
        Assert.Equal((-Errno.Busy, 1000), (_reply!.Code, _writes));

        _now = _now.AddDays(1);
        Step(new JobInput.Tick());

        Assert.Equal((1000, null), (_writes, _machine.NextDue(Context)));
    }

    [Fact]
    public void A_job_that_replaces_one_in_a_step_waits_for_that_step_although_a_slot_is_free()
    {
        Start("copy/1");
        Request(new JobRequest.Cancel("copy/1", SkipsCleanup: true));
        Start("copy/1");
        Assert.Equal(["copy/1", "cancelled copy/1"], _calls);

        End("copy/1", JobStep.Failed);

        Assert.Equal((3, JobRecord.Running), (_calls.Count, _machine.Find("copy/1")!.Phase));
    }

    [Fact]
    public void Later_successes_do_not_displace_a_failed_job_and_only_it_has_the_newer_format()
    {
        for (var key = 0; key < 2 * JobMachine.MaxFinished; key++)
        {
            Start($"scan/{key}");
            End($"scan/{key}", key == 0 ? JobStep.Failed : JobStep.Done);
        }

        Assert.Equal(JobMachine.MaxFinished + 1, _machine.Jobs.Count);
        var failed = Assert.Single(_machine.Jobs, static job => job.Format != 1);
        Assert.Equal(("scan/0", JobRecord.Failed, "why", 2), (failed.Id, failed.Phase, failed.Error, failed.Format));
    }

    [Fact]
    public void The_oldest_failed_job_gives_way_to_later_failures()
    {
        for (var key = 0; key <= JobMachine.MaxFinished; key++)
        {
            Start($"scan/{key}");
            End($"scan/{key}", JobStep.Failed);
        }

        Assert.Equal((JobMachine.MaxFinished, "scan/1"), (_machine.Jobs.Count, _machine.Jobs[0].Id));
    }

    private void Start(params string[] ids)
    {
        foreach (var parts in ids.Select(static id => id.Split('/')))
        {
            Request(new JobRequest.Start(parts[0], parts[1], "", null));
        }
    }

    private void Request(JobRequest request) => Step(new JobInput.Requested(request));

    private void End(string id, string result) => Step(new JobInput.CallEnded(id, new JobStep(result, "why")));

    private void Step(JobInput input)
    {
        _now = _now.AddSeconds(1);
        List<JobEffect> effects = [];
        _machine.Step(input, Context, effects);
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case JobEffect.Reply reply:
                    _reply = reply.Result;
                    break;
                case JobEffect.Call call:
                    _calls.Add(call.Job.Id);
                    break;
                case JobEffect.NotifyCancelled cancelled:
                    _calls.Add($"cancelled {cancelled.Id}");
                    break;
                default:
                    _writes += effect is JobEffect.Save or JobEffect.Remove ? 1 : 0;
                    Step(effect is JobEffect.Load ? new JobInput.Loaded([]) : new JobInput.StoreSucceeded());
                    break;
            }
        }
    }
}
