using MgrPlatform.Contract;
using MgrPlatform.Placement.Copies;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Osd;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>What a script would do to the cluster. Each step is judged too, because a safe end can have an unsafe middle.</summary>
internal sealed class Assessment
{
    // What the commands cause, apart from the state that they leave.
    private readonly List<Reason> _sideEffects = [];
    private readonly Timeline _timeline;
    private readonly ServiceSimulator _services;

    private Assessment(Baseline baseline)
    {
        _timeline = new Timeline(baseline, new Outlook(baseline.Usage.Mapper, OsdStates.Of(baseline.Map), baseline));
        _services = new ServiceSimulator(baseline.Daemons);
        Present = new PresentState(baseline, Before);
        Movement = _timeline.MovementTo(Before, estimatesHold: false);
    }

    private Assessment(Assessment earlier)
    {
        _timeline = earlier._timeline.Copy();
        _services = earlier._services.Copy();
        Present = earlier.Present;
        Movement = earlier.Movement;
    }

    public Baseline Baseline => _timeline.First;

    public PresentState Present { get; }

    public Outlook Before => _timeline.Before;

    public Outlook After => _timeline.Now;

    public Movement Movement { get; private set; }

    public List<Reason> Reasons { get; } = [];

    /// <summary>Whether all effects are modelled and the statistics are fresh.</summary>
    public bool IsComplete => !Reasons.Exists(static reason => reason.IsGap);

    public List<Step> Steps { get; } = [];

    public int[] NewOsds { get; private set; } = [];

    public int DroppedUpmaps => _timeline.DroppedUpmaps;

    /// <exception cref="ModuleCallException">Ceph would refuse a command.</exception>
    public static Assessment Of(Baseline baseline, AssessmentRequest request, CancellationToken cancellationToken) =>
        new Assessment(baseline).Then(request, cancellationToken);

    /// <summary>Assesses a further change on top of this one, against the same baseline. This assessment is not changed.</summary>
    /// <exception cref="ModuleCallException">Ceph would refuse a command.</exception>
    public Assessment Then(AssessmentRequest request, CancellationToken cancellationToken)
    {
        var assessment = new Assessment(this);
        if (request.UpmapItems.Count > 0)
        {
            var map = DraftedMap.Of(After.States.Map, new OsdMapDraft { UpmapItems = request.UpmapItems });
            map = DraftedMap.DropWrongUpmaps(new PgMapper(map), pg => request.UpmapItems.ContainsKey(pg.ToString())).OsdMap;
            assessment._timeline.Advance(map, removesUpmaps: true);
        }

        if (request.Script.Length > 0 || request.Command is not null || request.NewOsds.Count > 0)
        {
            assessment.Simulate(request, cancellationToken);
        }

        assessment.Conclude(request.Rebuilds, cancellationToken);
        return assessment;
    }

    private void Simulate(AssessmentRequest request, CancellationToken cancellationToken)
    {
        using var simulator = new ScriptSimulator(_timeline, request.Input);
        var dueAnyway = simulator.PredictAutoOuts();
        try
        {
            NewOsds = request.NewOsds.Count > 0 ? simulator.AddOsds(request.NewOsds) : [];
            simulator.Publish();
        }
        catch (Commands.CommandException error)
        {
            throw new ModuleCallException(-Math.Abs(error.Errno), $"a new OSD cannot be added: {error.Message}");
        }

        var operations = new OperationSimulator(_timeline, simulator, _services);
        Steps.AddRange(new RunbookSimulator(operations, request).Run(cancellationToken));
        DemoteBriefOverflows();
        Steps.ForEach(step => step.Reasons.AddRange(Present.FindGaps()));
        _sideEffects.AddRange([.. operations.Services.FindReasons(), .. Steps.SelectMany(static step => step.SideEffects)]);
        AddAutoOuts(simulator, simulator.PredictAutoOuts().Except(dueAnyway));
    }

    /// <summary>A placement that does not fit does no harm if the script replaces it before any data moves.</summary>
    private void DemoteBriefOverflows()
    {
        var lasts = true;
        foreach (var step in Enumerable.Reverse(Steps))
        {
            var overflows = step.Reasons.FindAll(static reason => reason.NeedsBackfill);
            lasts = step.TakesTime || (lasts && overflows.Count > 0);
            if (!lasts)
            {
                step.Reasons.RemoveAll(overflows.Contains);
                step.Reasons.AddRange(overflows.Select(static reason => reason with { IsUnsafe = false }));
            }
        }
    }

    /// <summary>
    /// An OSD that was already down can be marked out within seconds, so that is part of the result. One that the script stops is usually
    /// started again in time, so it only gets a warning.
    /// </summary>
    private void AddAutoOuts(ScriptSimulator simulator, IEnumerable<int> osds)
    {
        var wasUp = osds.ToLookup(Before.Map.IsUp);
        if (wasUp.Contains(false))
        {
            simulator.MarkOut(wasUp[false]);
            simulator.Publish();
            var names = NameOsds(wasUp[false], After.Map);
            _sideEffects.Add(Reason.Warning("marked_out", $"Ceph then marks {names} out for being down. The result includes that."));
        }

        if (wasUp.Contains(true))
        {
            simulator.MarkOut(wasUp[true]);
            var later = _timeline.Follow(simulator.Map);
            var movement = _timeline.MovementTo(later, estimatesHold: false);
            var risks = new Judge(_timeline.Current, Before, later, movement).FindReasons()
                .Where(static reason => reason.Code is "full" or "backfillfull" or "pg_limit")
                .Select(static reason => $" {reason.Text}");
            var text = $"Without noout, Ceph marks {NameOsds(wasUp[true], After.Map)} out after mon_osd_down_out_interval, "
                + $"and then copies {Count(movement.ShardCount, "shard")}.{string.Concat(risks)}";
            if (movement.ShardCount > 0)
            {
                _sideEffects.Add(Reason.Warning("marked_out", text));
            }
        }
    }

    private List<Reason> JudgeEnd()
    {
        if (After == Before)
        {
            return [];
        }

        Movement = _timeline.MovementTo(After, estimatesHold: true);
        return new Judge(_timeline.Current, Before, After, Movement).FindReasons();
    }

    private void Conclude(bool rebuilds, CancellationToken cancellationToken)
    {
        if (rebuilds)
        {
            var recovery = new RecoverySimulator(Before, After, Baseline.Usage, cancellationToken);
            Before.Failures.AddOverflows(recovery.Before);
            if (After != Before)
            {
                After.Failures.AddOverflows(recovery.After);
            }
        }

        var final = JudgeEnd();
        var passing = Steps
            .SelectMany(static step => step.Reasons.Select(reason => (step.Command, Reason: reason)))
            .Where(entry => (entry.Reason.IsUnsafe || entry.Reason.NeedsBackfill) && !_sideEffects.Contains(entry.Reason))
            .OrderByDescending(static entry => entry.Reason.IsUnsafe)
            .DistinctBy(static entry => entry.Reason.Code)
            .Where(entry => !final.Exists(reason => reason.IsUnsafe && reason.Code == entry.Reason.Code))
            .Select(static entry => entry.Reason with { Text = $"Temporarily, after '{entry.Command.Text}': {entry.Reason.Text}" });
        var gaps = Steps.Where(static step => step.Gap is not null)
            .Select(step => Reason.NotSimulated($"{Name(step)} is not simulated, because {step.Gap}."))
            .Concat(Steps.SelectMany(static step => step.Reasons).Where(static reason => reason.IsGap));
        Reason[] all = [.. final, .. passing, .. _sideEffects, .. gaps, .. Present.FindGaps()];
        Reasons.AddRange(all.Distinct().OrderByDescending(static reason => reason.IsUnsafe));

        // Modules rely on an incomplete result having one of the other two codes.
        if (!IsComplete && Reasons.TrueForAll(static reason => !reason.IsGap || reason.IsAssumedWait))
        {
            Reasons.Add(Reason.NotSimulated("The script is not simulated for the case that it continues too early."));
        }

        string Name(Step step) => Steps.Count > 1
            ? $"Line {step.Command.Line}, '{step.Command.Text.Split('\n')[0]}',"
            : $"'{step.Command.Text.Split('\n')[0]}'";
    }
}
