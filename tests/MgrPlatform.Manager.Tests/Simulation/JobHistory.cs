using System.Text;
using MgrPlatform.Modules.Jobs;
using MgrPlatform.Modules.Storage;
using MgrPlatform.Monitor.Services.ConfigKey;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>Compares each commit of the jobs' records with what their steps did. It identifies a job by its serial number.</summary>
internal sealed class JobHistory(HostHistory history)
{
    private readonly Dictionary<int, int> _realSteps = [];
    private readonly HashSet<int> _cleanedUp = [];
    private readonly HashSet<int> _startedObserved = [];
    private readonly HashSet<int> _acknowledged = [];
    private readonly HashSet<int> _namedByPurge = [];
    private readonly HashSet<int> _purged = [];
    private Dictionary<int, JobRecord> _committed = [];
    private int _lastSerial;

    /// <summary>The rare situations that have occurred.</summary>
    public HashSet<JobEvent> Seen { get; } = [];

    public bool AreAllFinished => _committed.Values.All(static job => job.IsFinished);

    /// <summary>The jobs whose start has been acknowledged so far.</summary>
    public HashSet<int> Started => [.. _acknowledged];

    public int NextSerial(bool isObserved)
    {
        _lastSerial++;
        if (isObserved)
        {
            _startedObserved.Add(_lastSerial);
        }

        return _lastSerial;
    }

    public void Acknowledged(int serial) => _acknowledged.Add(serial);

    public void ChangedCluster(JobState state) =>
        _realSteps[state.Serial] = Math.Max(state.Count, _realSteps.GetValueOrDefault(state.Serial));

    public void CleanedUp(int serial) => _cleanedUp.Add(serial);

    /// <param name="serials">The jobs that the purge names. No other unfinished job may disappear.</param>
    public void PurgeBegan(IEnumerable<int> serials) => _namedByPurge.UnionWith(serials);

    public void PurgeSucceeded(IEnumerable<int> serials)
    {
        _purged.UnionWith(serials);
        CheckPurged();
    }

    /// <param name="startedBefore">The value of <see cref="Started"/> when the upgrade was checked.</param>
    public void Upgraded(string[] jobNames, HashSet<int> startedBefore)
    {
        foreach (var (serial, job) in _committed)
        {
            var isStranded = !job.IsFinished && startedBefore.Contains(serial) && !jobNames.Contains(job.Name);
            history.Check(!isStranded, $"an upgrade took the code of job {serial}");
        }
    }

    /// <summary>Called after every commit of the monitors' keys.</summary>
    public void Observe(KvService keys)
    {
        var before = _committed;
        _committed = ReadNewest(keys).ToDictionary(JobState.SerialOf);
        foreach (var (serial, old) in before)
        {
            if (_committed.GetValueOrDefault(serial) is { } job)
            {
                history.Check(job.Steps >= old.Steps && (job.IsFinished || !old.IsFinished), $"job {serial} went back to an older record");
            }
            else
            {
                history.Check(old.IsFinished || _namedByPurge.Contains(serial), $"the unfinished job {serial} was lost");
            }
        }

        foreach (var (serial, job) in _committed)
        {
            CheckState(serial, job);
        }

        CheckPurged();
    }

    private static IEnumerable<JobRecord> ReadNewest(KvService keys)
    {
        var stored = KeySnapshot.Of(
            keys.Entries(JobStore.Prefix).Select(static pair => KeyValuePair.Create(pair.Key, Encoding.UTF8.GetString(pair.Value!))));
        return JobStore.Records.List(stored)
            .GroupBy(static one => one.Record.Id)
            .Select(static terms => terms.MaxBy(static one => one.Name.Split('/')[^1].PadLeft(10, '0')).Record);
    }

    private void CheckState(int serial, JobRecord job)
    {
        var state = JobState.Of(job);
        history.Check(state.Serial == serial, $"job {serial} got the result of job {state.Serial}");
        if (_startedObserved.Contains(serial))
        {
            return;
        }

        history.Check(state.Count <= _realSteps.GetValueOrDefault(serial), $"job {serial} stored a step that changed nothing");
        history.Check(
            job is not { Phase: JobRecord.Cancelled, Message: "" } || _cleanedUp.Contains(serial),
            $"job {serial} is cancelled, but its clean-up changed nothing");
    }

    private void CheckPurged() => history.Check(!_purged.Overlaps(_committed.Keys), "a purged job is in the store");
}
