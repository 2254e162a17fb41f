using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Placement.Runbooks;

namespace MgrPlatform.Placement.Guards;

internal enum Goal
{
    Stop,
    Start,
    Restart,
    Remove,

    /// <summary>After <c>osd down</c>, a running OSD boots again at once.</summary>
    MarkDown,
}

/// <summary>What an assessed change does to each daemon.</summary>
internal sealed class GuardedChange
{
    private readonly ClusterSample _sample;

    public GuardedChange(ClusterSample sample, Assessment assessment)
    {
        _sample = sample;
        var inventory = new Inventory(sample.Map, sample.Daemons, assessment.Baseline.HostnameOf);
        foreach (var step in assessment.Steps)
        {
            step.Operations.ForEach(operation => Add(operation, step, inventory));
        }

        var (before, after) = (assessment.Before.States, assessment.After.States);
        for (var osd = 0; osd < sample.Map.Client.OsdStates.Count; osd++)
        {
            var isRemoved = before.HasData(osd) && !OsdStates.Of(after.Map).HasData(osd);
            GivesUpData |= isRemoved || after.IsGivenUp(osd);
            if (isRemoved && !Draining.Contains(osd))
            {
                Osds[osd] = Goal.Remove;
            }
            else if (before.IsUp(osd) && !after.IsUp(osd) && !Draining.Contains(osd))
            {
                Osds.TryAdd(osd, Goal.MarkDown);
            }
        }

        // A tool's drain gives up nothing before Ceph allows it.
        GivesUpData &= Draining.Count == 0;
    }

    public Dictionary<int, Goal> Osds { get; } = [];

    /// <summary>Monitors, managers and MDSs, as in <c>mon.a</c>.</summary>
    public Dictionary<string, Goal> Services { get; } = [];

    /// <summary>The OSDs of <c>remove</c>. The assessment assumes their drain, but nothing says that the command performs one.</summary>
    public SortedSet<int> MustBeEmpty { get; } = [];

    /// <summary>The OSDs of <c>osd safe-to-destroy</c>.</summary>
    public HashSet<int> Checked { get; } = [];

    /// <summary>The OSDs that a tool such as cephadm drains and then removes.</summary>
    public HashSet<int> Draining { get; } = [];

    /// <summary>The services of rebooted hosts that have no running OSD, whose restart would prove the reboot.</summary>
    public HashSet<string> RebootedAlone { get; } = [];

    public bool HasReboot { get; private set; }

    public bool GivesUpData { get; }

    public IReadOnlySet<int> StoppedOsds => Osds.Where(static osd => osd.Value != Goal.Start).Select(static osd => osd.Key).ToHashSet();

    public bool Affects(string type) => Services.Keys.Any(name => name.StartsWith($"{type}.", StringComparison.Ordinal));

    private static void Set<T>(Dictionary<T, Goal> goals, T daemon, Verb verb, bool isRunning)
        where T : notnull
    {
        // As in the assessment, a daemon that is already down is not expected back from a reboot.
        if (verb == Verb.Reboot && !isRunning)
        {
            return;
        }

        goals[daemon] = verb switch
        {
            Verb.Stop or Verb.Erase => Goal.Stop,
            Verb.Start when goals.GetValueOrDefault(daemon, Goal.Start) == Goal.Start => Goal.Start,
            Verb.Start or Verb.Restart or Verb.Reboot => isRunning ? Goal.Restart : Goal.Start,
            _ => Goal.Remove,
        };
    }

    private void Add(Operation operation, Step step, Inventory inventory)
    {
        var verb = operation.Verb;
        var drains = verb is Verb.Drain or Verb.DrainForReplacement;
        Checked.UnionWith(operation.Words is ["osd", "safe-to-destroy", .. var ids] ? OsdIds.ParseList(ids, _sample.Map, out _) ?? [] : []);
        if (operation.Words is ["mon", "rm" or "remove", var id])
        {
            Services[$"mon.{id}"] = Goal.Remove;
        }

        if (!(drains || verb is Verb.Stop or Verb.Start or Verb.Restart or Verb.Reboot or Verb.Remove or Verb.Erase)
            || inventory.Select(operation.Target, _sample.Map) is not { } daemons)
        {
            return;
        }

        Array.ForEach(daemons.Services, name => Set(Services, name, verb, _sample.IsRunning(name)));
        HasReboot |= verb == Verb.Reboot;
        RebootedAlone.UnionWith(verb == Verb.Reboot && !daemons.Osds.Any(_sample.Map.IsUp) ? daemons.Services : []);
        if (drains && step.Command.Words is not ["remove", ..])
        {
            Draining.UnionWith(daemons.Osds);
            return;
        }

        MustBeEmpty.UnionWith(drains ? daemons.Osds : []);
        foreach (var osd in daemons.Osds.Where(OsdStates.Of(_sample.Map).HasData))
        {
            Set(Osds, osd, verb, _sample.Map.IsUp(osd));
        }
    }
}
