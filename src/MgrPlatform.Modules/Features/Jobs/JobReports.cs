using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Metrics;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>Shows jobs in the cluster's health, in <c>ceph -s</c> and in their modules' metrics. It runs on the host's loop.</summary>
internal sealed class JobReports(
    IModuleBackend backend, ModuleDirectory modules, ModuleModes modes, JobDriver driver, ModuleMetrics metrics) : IHostFeature
{
    private const int MaxNoteLength = 100;
    private const int MaxStuckJobs = 100;

    private static readonly MetricDeclaration ProgressMetric =
        new("job_progress", "gauge", "Progress of each unfinished job, from 0 to 1", null, ["id"], []);

    private static readonly MetricDeclaration StatusMetric =
        new("job_status", "gauge", "1 for the current status of each unfinished or failed job", null, ["id", "status"], []);

    private ModuleJobs _reported = ModuleJobs.Empty;
    private Dictionary<string, StuckJobs> _stuck = [];

    public void Register(FeatureRegistry registry)
    {
        registry.AddCheck(new("MGR_MODULE_JOB", "have a failing or blocked job"), () => driver.Problems.Concat(FindStuckJobs()));
        registry.AddStep("job reports", Report);
    }

    private static string EventId(JobStatus status) => $"job/{status.Module}/{status.Job.Id}";

    /// <summary>The second line replaces the manager's bar, whose estimate would be wrong after a pause or a failover.</summary>
    private static ProgressEvent ToEvent(JobStatus status)
    {
        var remaining = status.RemainingSeconds is { } seconds ? $"{CellText.Duration(seconds)} remaining" : null;
        string?[] parts = [status.StatusText, status.Percent, remaining, ModuleText.Cut(status.Note, MaxNoteLength)];
        var details = string.Join(", ", parts.Where(static part => !string.IsNullOrEmpty(part)));
        var title = ModuleText.OneLine(status.Job.Title);
        return new ProgressEvent("", EventId(status), title, status.Job.Progress ?? 0, AddToCephStatus: true)
        {
            Bar = details,
        };
    }

    private static RunMetrics ToMetrics(IEnumerable<JobStatus> jobs)
    {
        List<(MetricDeclaration, string[], double)> gauges = [];
        foreach (var status in jobs)
        {
            gauges.Add((StatusMetric, [status.Job.Id, status.Status], 1));
            if (status.Job is { IsFinished: false, Progress: { } progress })
            {
                gauges.Add((ProgressMetric, [status.Job.Id], progress));
            }
        }

        return RunMetrics.FromGauges(gauges);
    }

    /// <summary>An idle host calls this every few seconds, so it visits a module's jobs only if they or its run have changed.</summary>
    private IEnumerable<string> FindStuckJobs()
    {
        var (current, known) = (driver.Current, _stuck);
        _stuck = current.Modules.ToDictionary(static module => module, module =>
        {
            var (jobs, run) = (current.Of(module), modules.Find(module)?.Current?.Number);
            return known.GetValueOrDefault(module) is { } same && same.Jobs == jobs && same.Run == run
                ? same
                : new StuckJobs(jobs, run, [.. DescribeStuck(jobs).Take(MaxStuckJobs)]);
        });
        return current.Modules.SelectMany(module => _stuck[module].Details);
    }

    private IEnumerable<string> DescribeStuck(IEnumerable<JobStatus> jobs) =>
        from status in jobs
        where status.Job.IsActive
        let problem = FindProblem(status)
        where problem is not null
        select $"Module '{status.Module}' has a {problem.Value.Kind} job '{status.Job.Id}': {ModuleText.OneLine(problem.Value.Reason)}";

    private (string Kind, string Reason)? FindProblem(JobStatus status)
    {
        if (status.WaitingFor == JobStatus.ActMode)
        {
            return ("waiting", $"it makes real changes, but the module is in observe mode; run: {modes.ActCommand(status.Module)}");
        }

        // Its next step would fail too, but that can be days away.
        if (modules.Find(status.Module)?.Current is { } run && !JobDeclaration.IsIn(run.Declarations, status.Job.Name))
        {
            return ("failing", UnfinishedJobs.NotDeclared(status.Job));
        }

        if (status.IsFailing)
        {
            return ("failing", status.Job.Error);
        }

        return status.Job.Phase == JobRecord.Blocked ? ("blocked", status.Job.Message) : null;
    }

    private void Report()
    {
        var jobs = driver.Current;
        foreach (var module in jobs.FindChangedSince(_reported))
        {
            Report(module, _reported.Of(module), jobs.Of(module));
        }

        _reported = jobs;
    }

    private void Report(string module, ImmutableArray<JobStatus> before, ImmutableArray<JobStatus> jobs)
    {
        var measured = jobs.RemoveAll(static status => status.Job.IsFinished && !status.HasFailed);
        metrics.SetHostMetrics(module, measured.IsEmpty ? null : ToMetrics(measured));
        var (updated, ended) = JobStatus.CompareProgress(before, jobs, EventId);
        foreach (var status in updated)
        {
            backend.UpdateProgress(ToEvent(status));
        }

        foreach (var id in ended)
        {
            backend.CompleteProgress(id);
        }
    }

    private sealed record StuckJobs(ImmutableArray<JobStatus> Jobs, int? Run, List<string> Details);
}
