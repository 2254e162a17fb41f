using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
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

    private Assessment(Baseline baseline)
    {
        Baseline = baseline;
        Before = new Outlook(baseline.Usage.Mapper, OsdStates.Of(baseline.Map), baseline);
        Present = new PresentState(baseline, Before);
        After = Before;
        Movement = new Movement(baseline.Usage, Before.Mapper, estimatesHold: false);
    }

    private Assessment(Assessment earlier)
    {
        Baseline = earlier.Baseline;
        Before = earlier.Before;
        Present = earlier.Present;
        After = earlier.After;
        Movement = earlier.Movement;
    }

    public Baseline Baseline { get; }

    public PresentState Present { get; }

    public Outlook Before { get; }

    public Outlook After { get; private set; }

    public Movement Movement { get; private set; }

    public List<Reason> Reasons { get; } = [];

    /// <summary>Whether all effects are modelled and the statistics are fresh.</summary>
    public bool IsComplete => !Reasons.Exists(static reason => reason.IsGap);

    public List<Step> Steps { get; } = [];

    public int[] NewOsds { get; private set; } = [];

    /// <summary>The PGs whose upmaps the monitors remove without being asked to.</summary>
    public int DroppedUpmaps { get; private set; }

    /// <exception cref="ModuleCallException">Ceph would refuse a command.</exception>
    public static Assessment Of(Baseline baseline, AssessmentRequest request, CancellationToken cancellationToken) =>
        new Assessment(baseline).Then(request, cancellationToken);

    /// <summary>Assesses a further change on top of this one, against the same baseline. This assessment is not changed.</summary>
    /// <exception cref="ModuleCallException">Ceph would refuse a command.</exception>
    public Assessment Then(AssessmentRequest request, CancellationToken cancellationToken)
    {
        var map = After == Before ? Baseline.Map : After.Map;
        var commands = ScriptReader.Read(request.Script);
        var assessment = new Assessment(this);
        if (request.UpmapItems.Count > 0)
        {
            map = DraftedMap.Of(map, new OsdMapDraft { UpmapItems = request.UpmapItems });
            map = DraftedMap.DropWrongUpmaps(new PgMapper(map), pg => request.UpmapItems.ContainsKey(pg.ToString())).OsdMap;
            assessment.Advance(map, removesUpmaps: true);
        }

        if (commands.Count > 0 || request.NewOsds.Count > 0)
        {
            using var simulator = new ScriptSimulator(map, Baseline);
            assessment.Simulate(simulator, commands, request, cancellationToken);
        }

        assessment.Conclude(request.Rebuilds, cancellationToken);
        return assessment;
    }

    private static T Refusable<T>(Func<T> run, string context)
    {
        try
        {
            return run();
        }
        catch (MgrPlatform.Commands.CommandException error)
        {
            throw new ModuleCallException(-Math.Abs(error.Errno), context + error.Message);
        }
    }

    private void Simulate(
        ScriptSimulator simulator, List<ScriptCommand> commands, AssessmentRequest request, CancellationToken cancellationToken)
    {
        var dueAnyway = simulator.PredictAutoOuts();
        if (request.NewOsds.Count > 0)
        {
            NewOsds = Refusable(() => simulator.AddOsds(request.NewOsds), "a new OSD cannot be added: ");
            Advance(simulator.Map, removesUpmaps: false);
        }

        var gaps = Present.FindGaps().ToList();
        var reasons = JudgeState(estimatesHold: false);
        foreach (var command in commands)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var context = commands.Count > 1 ? $"line {command.Line}, '{command.Text}': " : "";
            var outcome = Refusable(() => simulator.Run(command, request.Input), context);
            if (simulator.Map.Epoch != After.Map.Epoch)
            {
                Advance(simulator.Map, command.Words.Any(static word => word.StartsWith("rm-pg-upmap", StringComparison.Ordinal)));
                reasons = JudgeState(estimatesHold: false);
            }

            Reason[] own = outcome.Reason is { } reason ? [reason] : [];
            _sideEffects.AddRange(own);
            Steps.Add(new Step(command, outcome.Gap, outcome.Reply, [.. reasons, .. gaps, .. own]));
        }

        AddAutoOuts(simulator, simulator.PredictAutoOuts().Except(dueAnyway));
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
            Advance(simulator.Map, removesUpmaps: false);
            var names = NameOsds(wasUp[false], After.Map);
            _sideEffects.Add(Reason.Warning("marked_out", $"Ceph then marks {names} out for being down. The result includes that."));
        }

        if (wasUp.Contains(true))
        {
            simulator.MarkOut(wasUp[true]);
            var later = Follow(simulator.Map);
            var movement = new Movement(Baseline.Usage, later.Mapper, estimatesHold: false);
            var risks = new Judge(Baseline, Before, later, movement).FindReasons()
                .Where(static reason => reason.Code is "full" or "pg_limit")
                .Select(static reason => $" {reason.Text}");
            var text = $"Without noout, Ceph marks {NameOsds(wasUp[true], After.Map)} out after mon_osd_down_out_interval, "
                + $"and then copies {Count(movement.ShardCount, "shard")}.{string.Concat(risks)}";
            if (movement.ShardCount > 0)
            {
                _sideEffects.Add(Reason.Warning("marked_out", text));
            }
        }
    }

    private Outlook Follow(OsdMap map) => new(new PgMapper(map, After.Mapper), After.States.Then(map), Baseline);

    private void Advance(OsdMap map, bool removesUpmaps)
    {
        var old = After.Map.Client;
        var gone = old.PgUpmapItems.Keys.Except(map.Client.PgUpmapItems.Keys).Union(old.PgUpmap.Keys.Except(map.Client.PgUpmap.Keys));
        DroppedUpmaps += removesUpmaps ? 0 : gone.Count();
        After = Follow(map);
    }

    private List<Reason> JudgeState(bool estimatesHold)
    {
        if (After == Before)
        {
            return [];
        }

        Movement = new Movement(Baseline.Usage, After.Mapper, estimatesHold);
        return new Judge(Baseline, Before, After, Movement).FindReasons();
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

        var final = JudgeState(estimatesHold: true);
        var passing = Steps
            .SelectMany(static step => step.Reasons.Select(reason => (step.Command, Reason: reason)))
            .Where(entry => entry.Reason.IsUnsafe && !_sideEffects.Contains(entry.Reason))
            .DistinctBy(static entry => entry.Reason.Code)
            .Where(entry => !final.Exists(reason => reason.IsUnsafe && reason.Code == entry.Reason.Code))
            .Select(static entry => entry.Reason with { Text = $"Temporarily, after '{entry.Command.Text}': {entry.Reason.Text}" });
        var gaps = Steps.Where(static step => step.Gap is not null)
            .Select(static step => Reason.NotSimulated($"'{step.Command.Text}' is not simulated, because {step.Gap}."));
        Reason[] all = [.. final, .. passing, .. _sideEffects, .. gaps, .. Present.FindGaps()];
        Reasons.AddRange(all.Distinct().OrderByDescending(static reason => reason.IsUnsafe));
    }

    /// <param name="Gap">Why the command is not simulated; null if it is.</param>
    /// <param name="Reasons">Those of the state after it, without the recovery from failures.</param>
    internal sealed record Step(ScriptCommand Command, string? Gap, string Reply, List<Reason> Reasons)
    {
        public string Verdict => Gap is not null && Reasons.Count == 0 ? "warning" : Reason.VerdictOf(Reasons);
    }
}
