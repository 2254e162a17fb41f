using MgrPlatform.Contract;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Copies;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Guards;

/// <summary>Compares samples with a sample from before the command, to find out whether the cluster shows a change.</summary>
public sealed class ChangeTracker
{
    private readonly ClusterSample _start;
    private readonly GuardedChange _change;
    private readonly int _inactivePgs;
    private readonly bool _stopsManagers;
    private readonly bool _setsUpmaps;
    private readonly HashSet<int> _restarted = [];
    private readonly List<ExpectedSetting> _settings;
    private Baseline _baseline;
    private ReportRounds? _rounds;

    internal ChangeTracker(ClusterSample start, Assessment assessment, GuardedChange change)
    {
        _start = start;
        _change = change;
        _baseline = assessment.Baseline;
        _inactivePgs = CountInactive(assessment);
        _stopsManagers = start.Daemons.Managers
            .All(name => change.Services.GetValueOrDefault(name, Goal.Start) is Goal.Stop or Goal.Remove);
        _setsUpmaps = assessment.Steps.Exists(static step => step.Command.Text.Contains("pg-upmap", StringComparison.Ordinal));
        _settings = FindChangedSettings(assessment);
    }

    /// <summary>Whether running daemons go down, so that the cluster can prove the change whatever the command's exit status is.</summary>
    public bool StopsDaemons =>
        _change.Osds.Any(osd => osd.Value is Goal.Stop or Goal.Restart && _start.Map.IsUp(osd.Key))
        || _change.Services.Any(service => service.Value is Goal.Stop or Goal.Restart && _start.IsRunning(service.Key));

    /// <summary>False if the maps show nothing of the change, as for <c>config set</c>.</summary>
    public bool IsVisible => _change.Osds.Count + _change.Services.Count + _change.Draining.Count + _settings.Count > 0;

    /// <summary>Whether running daemons are rebooted. Their restart does not prove that, because an upgrade causes one too.</summary>
    public bool HasReboot => _change.HasReboot && StopsDaemons;

    /// <summary>Distrusts the samples so far, because the OSDs of a host that has just gone down can still be shown as up.</summary>
    public void RequireNewReports() => _rounds = _stopsManagers ? null : new ReportRounds();

    /// <returns>What to wait for; null if the cluster shows the change.</returns>
    public string? FindMissing(ClusterSample sample, CancellationToken cancellationToken)
    {
        _restarted.UnionWith(_change.Osds.Keys.Where(osd => IsNewProcess(osd, sample)));
        _rounds = _rounds?.Add(sample, TimeSpan.Zero) == true ? null : _rounds;
        return FindDaemons(sample) ?? FindSetting(sample) ?? FindRecovery(sample, cancellationToken)
            ?? (_rounds is null ? null : ChangeGate.ForReports.Subject);
    }

    private static int CountInactive(Assessment assessment) => assessment.Before.Pools.Values.Sum(static pool => pool.Inactive);

    private static string Describe(Goal goal, bool isRunning) => goal switch
    {
        Goal.Stop => "stop",
        Goal.MarkDown => "be marked down",
        Goal.Remove => "be removed",
        _ => isRunning ? "restart" : "start",
    };

    private List<ExpectedSetting> FindChangedSettings(Assessment assessment)
    {
        var before = MapSettings.Of(_start.Map, _setsUpmaps);
        var after = MapSettings.Of(assessment.After.States.Map, _setsUpmaps);

        // An OSD can be removed in several ways. The assessment also marks OSDs out that Ceph would mark out only later.
        var skipped = _change.Osds.Where(static osd => osd.Value == Goal.Remove).Select(static osd => osd.Key)
            .Concat(_change.Draining)
            .Concat(_change.MustBeEmpty)
            .Concat(assessment.Reasons.Exists(static reason => reason.Code == "marked_out") ? assessment.Before.States.FindDown() : [])
            .Select(static osd => $"osd.{osd}")
            .ToHashSet();
        var items = before.Keys.Select(static key => key.Item).ToHashSet();
        return
        [
            .. before.Keys.Union(after.Keys)
                .Where(key => !skipped.Contains(key.Item) && !Equals(before.GetValueOrDefault(key), after.GetValueOrDefault(key)))
                .Select(key => new ExpectedSetting(key, after.GetValueOrDefault(key), IsNew: !items.Contains(key.Item))),
        ];
    }

    /// <summary>An OSD that was wrongly marked down also boots again, but it keeps its address and goes on counting its reports.</summary>
    private bool IsNewProcess(int osd, ClusterSample sample)
    {
        if (!sample.Map.IsUp(osd) || sample.UpFrom(osd) <= _start.Map.Epoch)
        {
            return false;
        }

        var sequence = sample.Sequences.GetValueOrDefault(osd);
        return !Equals(sample.Map.Client.ClientAddresses.ElementAtOrDefault(osd), _start.Map.Client.ClientAddresses.ElementAtOrDefault(osd))
            || (sequence >> 32 == sample.UpFrom(osd) && (uint)sequence <= (uint)_start.Sequences.GetValueOrDefault(osd));
    }

    private bool HasReached(int osd, Goal goal, ClusterSample sample) => goal switch
    {
        Goal.Stop => !sample.Map.IsUp(osd),
        Goal.MarkDown => !sample.Map.IsUp(osd) || sample.UpFrom(osd) > _start.Map.Epoch,
        Goal.Start => sample.Map.IsUp(osd),
        Goal.Restart => sample.Map.IsUp(osd) && _restarted.Contains(osd),
        _ => !OsdStates.Of(sample.Map).HasData(osd)
            || sample.Map.Daemons.Uuids.ElementAtOrDefault(osd) != _start.Map.Daemons.Uuids.ElementAtOrDefault(osd),
    };

    private bool HasReached(string service, Goal goal, ClusterSample sample) => goal switch
    {
        Goal.Start => sample.IsRunning(service),

        // A monitor has no identity that changes with a restart. It rejoins in an election, but an election can have other causes.
        Goal.Restart when _start.Quorum.Contains(service) => sample.IsRunning(service)
            && sample.ElectionEpoch > _start.ElectionEpoch
            && (!_change.RebootedAlone.Contains(service)
                || sample.FailedProbes.GetValueOrDefault(service) > _start.FailedProbes.GetValueOrDefault(service)),
        Goal.Restart => sample.GidsOf(service).Except(_start.GidsOf(service)).Any(),
        Goal.Remove => !sample.IsRunning(service) && !sample.Daemons.Monitors.Contains(service),
        _ => !sample.IsRunning(service),
    };

    private string? FindDaemons(ClusterSample sample)
    {
        var osds = _change.Osds.Concat(_change.Draining.Select(static osd => KeyValuePair.Create(osd, Goal.Remove)))
            .Where(osd => !HasReached(osd.Key, osd.Value, sample))
            .GroupBy(osd => Describe(osd.Value, sample.Map.IsUp(osd.Key)), static osd => osd.Key)
            .SelectMany(static group => NameFew([.. group]).Select(name => (Action: group.Key, Name: name)));
        var services = _change.Services
            .Where(service => !HasReached(service.Key, service.Value, sample))
            .Select(service => (Action: Describe(service.Value, sample.IsRunning(service.Key)), Name: service.Key));
        var parts = osds.Concat(services)
            .GroupBy(static daemon => daemon.Action, static daemon => daemon.Name)
            .Select(static group => $"{Join([.. group])} to {group.Key}");
        return string.Join(", and for ", parts) is { Length: > 0 } text ? text : null;

        static IEnumerable<string> NameFew(int[] ids) => ids.Length > 4 ? [Count(ids.Length, "OSD")] : ids.Select(static id => $"osd.{id}");
    }

    private string? FindSetting(ClusterSample sample)
    {
        var now = _settings.Count > 0 ? MapSettings.Of(sample.Map, _setsUpmaps) : [];
        return _settings.Find(setting => setting.IsNew
            ? !now.ContainsKey(setting.Key)
            : !Equals(now.GetValueOrDefault(setting.Key), setting.Value)) is { Key: var (item, name) }
            ? $"the OSD map to show the change of {item} ({name})"
            : null;
    }

    private string? FindRecovery(ClusterSample sample, CancellationToken cancellationToken)
    {
        if (_change.Affects("mds") && sample.IsMdsRecovering)
        {
            return "the file systems to recover";
        }

        if (sample.Statistics is null)
        {
            return _stopsManagers ? null : ChangeGate.ManagerSubject;
        }

        _baseline = sample.ToBaseline(_baseline);
        if (new PendingRecovery(_baseline).FindDegraded(_change.Osds.Keys.Where(sample.Map.IsUp).ToHashSet()) is { } recovery)
        {
            return recovery;
        }

        // A report counts only if it has the PG's present OSDs, and is from an epoch in which all of them had started.
        var present = Assessment.Of(_baseline, new AssessmentRequest(""), cancellationToken);
        if (ChangeGate.FindMissingReports(present) is not [])
        {
            return ChangeGate.PeeringSubject;
        }

        return CountInactive(present) > _inactivePgs ? $"{Count(CountInactive(present), "PG")} to serve I/O again" : null;
    }

    /// <param name="IsNew">The item only has to exist, because Ceph's defaults and the autoscaler choose its settings.</param>
    private sealed record ExpectedSetting((string Item, string Setting) Key, object? Value, bool IsNew);
}
