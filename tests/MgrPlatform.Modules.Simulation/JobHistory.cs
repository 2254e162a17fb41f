using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Jobs;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Compares each commit of the jobs' records with what their steps did. It identifies a job by its serial number.</summary>
internal sealed class JobHistory(World world)
{
    private readonly Dictionary<int, int> _realSteps = [];
    private readonly HashSet<int> _cleanedUp = [];
    private readonly HashSet<int> _mayBeObserved = [];
    private readonly HashSet<int> _startedObserved = [];
    private readonly HashSet<int> _acknowledged = [];
    private readonly HashSet<int> _purged = [];
    private readonly HashSet<int> _failed = [];

    /// <summary>By version: the jobs whose start had been acknowledged when an upgrade to it was requested.</summary>
    private readonly Dictionary<int, HashSet<int>> _startedBefore = [];
    private Dictionary<int, JobRecord> _committed = [];
    private int _lastSerial;

    public List<JobRecord> Unfinished => [.. _committed.Values.Where(static job => !job.IsFinished)];

    /// <summary>Those that an operator can cancel.</summary>
    public List<JobRecord> UnfinishedOrFailed =>
        [.. _committed.Values.Where(static job => job is { IsFinished: false } or { Phase: JobRecord.Failed })];

    private History History => world.History;

    private bool IsObserved => ModuleModes.Records.Find(world.Monitors.Store, JobOperator.Module).Exists;

    public JobRecord? Find(int serial) => _committed.GetValueOrDefault(serial);

    public int NextSerial()
    {
        _lastSerial++;
        if (IsObserved)
        {
            _mayBeObserved.Add(_lastSerial);
        }

        return _lastSerial;
    }

    public void Acknowledged(int serial) => _acknowledged.Add(serial);

    /// <summary>A step on a replaced manager does not count, because it can no longer change the cluster.</summary>
    public void BeginsStep(SimulatedRunner run, SimulatedStep step)
    {
        var others = world.Runners
            .Where(other => other.Term == run.Term || !(other.Term.WasReplaced || run.Term.WasReplaced))
            .SelectMany(static other => other.Steps)
            .ToList();
        History.Require(!others.Exists(other => other.Job == step.Job), "a job runs two steps at once", step);

        var limit = run.Code.ConcurrencyOf(step.Name);
        var rivals = others.Count(other => limit is null ? run.Code.ConcurrencyOf(other.Name) is null : other.Name == step.Name);
        History.Require(rivals < (limit ?? 1), "more steps run at once than the module has declared", step);
        if (rivals > 0)
        {
            History.Count("parallel steps");
        }
    }

    public bool HasChangedCluster(JobState state) => state.Count <= _realSteps.GetValueOrDefault(state.Serial);

    /// <param name="isFenced">A replaced manager has sent the change, which a real one cannot.</param>
    public void ChangedCluster(JobState state, bool isCleanup, bool isFenced)
    {
        var isAllowed = isFenced || !_startedObserved.Contains(state.Serial);
        History.Require(isAllowed, "a job that started in observe mode changes the cluster", state);
        if (isCleanup)
        {
            _cleanedUp.Add(state.Serial);
        }
        else if (!HasChangedCluster(state))
        {
            _realSteps[state.Serial] = state.Count;
        }
    }

    /// <summary>No job that was acknowledged until now may be in the store, now or later.</summary>
    public void PurgeSucceeded()
    {
        _purged.UnionWith(_acknowledged);
        CheckPurged();
    }

    public void UpgradeRequested(Code code) => _startedBefore[code.Version] = [.. _acknowledged];

    public void Upgraded(Code code)
    {
        if (code.Has(Traits.HasWork) && _startedBefore.Remove(code.Version, out var started))
        {
            started.ExceptWith(_failed); // The clean-up of a failed job begins when it is cancelled, like a new job.
            var stranded = Unfinished.Find(job => started.Contains(JobState.SerialOf(job)) && !code.Jobs.Contains(job.Name));
            History.Require(stranded is null, "an upgrade takes the code of a job", stranded);
        }
    }

    /// <summary>Called after every commit of the monitors' keys.</summary>
    public void Observe(string key)
    {
        if (ModuleModes.IsModeKey(key) && IsObserved)
        {
            // A start that is in progress may get either mode.
            _mayBeObserved.UnionWith(Enumerable.Range(1, _lastSerial).Except(_acknowledged));
        }

        if (!key.StartsWith(JobStore.Prefix, StringComparison.Ordinal))
        {
            return;
        }

        var before = _committed;
        _committed = ReadNewest(world.Monitors.Store).ToDictionary(JobState.SerialOf);
        foreach (var (serial, old) in before)
        {
            if (Find(serial) is { } job)
            {
                var isDismissed = old.Phase == JobRecord.Failed && job.Phase == JobRecord.Cancelling;
                var isNewer = job.Steps >= old.Steps && (job.IsFinished || !old.IsFinished || isDismissed);
                History.Require(isNewer, "a job goes back to an older record", job);
            }
            else
            {
                History.Require(old.IsFinished || world.Operator.IsPurging(JobOperator.Module), "an unfinished job is lost", old);
            }
        }

        foreach (var (serial, job) in _committed)
        {
            CheckState(serial, job);
        }

        CheckPurged();
    }

    private static IEnumerable<JobRecord> ReadNewest(KeySnapshot keys) => JobStore.Records.List(keys)
        .GroupBy(static one => one.Record.Id)
        .Select(static terms => terms.MaxBy(static one => one.Name.Split('/')[^1].PadLeft(10, '0')).Record);

    private void CheckState(int serial, JobRecord job)
    {
        var state = JobState.Parse(job.State!.Value);
        History.Require(state.Serial == serial, "a job gets the result of another job", job);
        if (job.Phase == JobRecord.Failed)
        {
            _failed.Add(serial);
        }

        if (job.Observed && _mayBeObserved.Contains(serial))
        {
            _startedObserved.Add(serial);
        }

        if (!_startedObserved.Contains(serial))
        {
            History.Require(HasChangedCluster(state), "a job stores a step that has changed nothing", job);
            var isCleanedUp = job is not { Phase: JobRecord.Cancelled, Message: "" } || _cleanedUp.Contains(serial);
            History.Require(isCleanedUp, "a job is cancelled, but its clean-up has changed nothing", job);
        }
    }

    private void CheckPurged() => History.Require(!_purged.Overlaps(_committed.Keys), "a purged job is in the store", JobOperator.Module);
}
