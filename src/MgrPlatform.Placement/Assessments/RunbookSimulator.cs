using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Runbooks;
using MgrPlatform.Placement.Shell;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Goes through the commands of a script, and decides which of them run, which wait, and which are not understood.</summary>
internal sealed class RunbookSimulator(OperationSimulator operations, AssessmentRequest request)
{
    private readonly List<Step> _steps = [];

    /// <exception cref="ModuleCallException">The script cannot be read, or Ceph would refuse a command.</exception>
    public List<Step> Run(CancellationToken cancellationToken)
    {
        RequireKnown(request.Host is { } host ? [new Target(Place: host)] : []);
        List<ScriptCommand> commands = request.Command is { } given
            ? [new ScriptCommand(1, given.Prefix, []) { Given = given }]
            : ScriptReader.Read(request, OutputOf).FindAll(IsCommand);
        foreach (var command in commands)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var step = new Step(command);
            Attempt(step, isAlone: commands.Count == 1);
            if (step.Gap is not null || step.Meanings.Count > 0 || command is { IsAuxiliary: false, IsConditional: false })
            {
                operations.Record(step);
                _steps.Add(step);
            }
        }

        if (operations.Draining.Count > 0)
        {
            // The tool continues after the script has ended.
            var last = _steps.FindLast(static step => step.Operations.Exists(IsDrain))!;
            operations.Wait(WaitGoal.Drained, last, hasFreshReports: true);
        }

        GuardAdvice.AddTo(_steps);
        return _steps;
    }

    private static bool IsCommand(ScriptCommand command) => !command.IsComment || LineTranslator.IsCommentedChange(command.Words);

    private static bool IsDrain(Operation operation) => operation.Verb is Verb.Drain or Verb.DrainForReplacement;

    private static bool ChangesNothing(Operation operation) => operation.ChangesNothing;

    private void Attempt(Step step, bool isAlone)
    {
        // A command that does not exist fails whatever came before it.
        Operation[]? translated = null;
        try
        {
            translated = Translate(step.Command);
            RequireKnown(isAlone && step.Command.IsShortForm ? translated.Select(static operation => operation.Target) : []);
            Simulate(step, step.Command, translated);
        }
        catch (NotSimulatedException gap)
        {
            step.Add(new Outcome(gap.Message));
        }
        catch (Commands.CommandException error) when (step.Command.Given is not null)
        {
            // An error of the call would not show whether the command or the assessment has failed.
            step.Add(new Outcome { Reason = Reason.Unsafe("refused", error.Message) });
        }
        catch (Commands.CommandException error) when (translated is not null && FindGap() is { } line)
        {
            step.Add(new Outcome($"it is refused unless line {line} prevents that: {error.Message.TrimEnd(' ', '.')}"));
        }
        catch (Commands.CommandException error)
        {
            var context = isAlone ? "" : $"line {step.Command.Line}, '{step.Command.Text}': ";
            throw new ModuleCallException(-Math.Abs(error.Errno), context + error.Message);
        }
    }

    private int? FindGap() => _steps.FindLast(static step => step.Gap is not null)?.Command.Line;

    private void Simulate(Step step, ScriptCommand command, Operation[] translated)
    {
        if (command.Loop is { } loop)
        {
            SimulateLoop(step, command, loop, translated);
        }
        else if (command.Guard is { } guard)
        {
            RequireCertain(command);
            SimulateGuard(step, guard, translated);
        }
        else if (!command.IsConditional || !Array.TrueForAll(translated, ChangesNothing))
        {
            RequireCertain(command);
            step.SideEffects.AddRange(FindUnitsOfOtherHosts(command, translated));
            operations.Run(translated, step);
        }
    }

    /// <summary>Stopping a unit that the host does not have succeeds, and leaves the OSD running.</summary>
    private IEnumerable<Reason> FindUnitsOfOtherHosts(ScriptCommand command, Operation[] translated)
    {
        if (command is not { Words: ["systemctl", ..], RemoteHost: { } host } || OsdsOf(new Target("osd", Place: host)) is not { } local)
        {
            return [];
        }

        return translated.Where(static one => one.Target is { Type: "osd", Id: not null })
            .SelectMany(one => OsdsOf(one.Target) ?? [])
            .Except(local)
            .Select(osd => Reason.NoTarget($"osd.{osd} is not on {host}. The result assumes that the command runs on the OSD's host."));

        int[]? OsdsOf(Target target) => operations.Inventory.Select(target, operations.Timeline.First.Map)?.Osds;
    }

    private void SimulateLoop(Step step, ScriptCommand command, ScriptLoop loop, Operation[] translated)
    {
        if (!Array.TrueForAll(translated, ChangesNothing) || loop.Commands.Any(static inner => inner.Guard is not null))
        {
            throw new NotSimulatedException("it is unknown how often it repeats its changes");
        }

        if (WaitGoal.Of(loop) is { } goal)
        {
            RequireCertain(command);
            operations.Wait(goal, step);
            return;
        }

        step.Meanings.Add("a loop that can end at once");
        step.EndsAtOnce = true;
        step.TakesTime = true;
        if (loop.Commands.Any(static inner => inner is { IsComment: false, Words: ["ceph", ..] }))
        {
            throw new NotSimulatedException("it is unknown whether and when it ends");
        }
    }

    private void SimulateGuard(Step step, ScriptGuard guard, Operation[] change)
    {
        var simulator = new GuardSimulator(operations, change, step);
        simulator.WaitBefore();
        if (guard.Commands.Count == 0)
        {
            return;
        }

        try
        {
            foreach (var command in guard.Commands.Where(IsCommand))
            {
                var translated = Translate(command);
                Simulate(step, command, translated);
                if (!command.IsShortForm && command.RemoteHost == step.Command.RemoteHost
                    && Array.Exists(translated, static one => one.Verb == Verb.Reboot))
                {
                    step.Add(new Outcome("the reboot ends guard itself; run guard on another host"));
                }
            }
        }
        catch (NotSimulatedException gap) when (step.Operations.Count == 0)
        {
            // The later lines are judged as if the command did what the guard declares.
            step.Add(new Outcome(gap.Message));
            operations.Run(change, step);
        }

        operations.Record(step);
        simulator.WaitAfter();
        if (!guard.BootId.Where(IsCommand).SelectMany(Translate).All(ChangesNothing))
        {
            throw new NotSimulatedException("guard repeats its --boot-id-command, which changes the cluster");
        }
    }

    private static void RequireCertain(ScriptCommand command)
    {
        if (command.IsConditional)
        {
            throw new NotSimulatedException("it depends on a condition that only a shell can evaluate");
        }
    }

    /// <summary>A script can use names that the cluster does not know, such as an SSH alias. In an argument, that is a typo.</summary>
    private void RequireKnown(IEnumerable<Target> targets)
    {
        if (targets.FirstOrDefault(target => operations.Inventory.Select(target, operations.Map) is null) is { } unknown)
        {
            throw new ModuleCallException(-Errno.NotFound, operations.Inventory.DescribeUnknown(unknown));
        }
    }

    private Operation[] Translate(ScriptCommand command) => command switch
    {
        { Given: { } given } => GivenCommand.Translate(given),
        { Gap: { } gap } => throw new NotSimulatedException(gap),
        { IsComment: true } => throw new NotSimulatedException(
            "it may be a comment or root's prompt; use --prompts for prompts, or start a comment with ##"),
        { Loop: { } loop } => [.. loop.Commands.Where(IsCommand).SelectMany(Translate)],
        { Guard: { } guard } => [.. guard.Change.Where(IsCommand).SelectMany(Translate)],
        { AssumedOutput: { } output } when output != OutputOf(command) => throw new NotSimulatedException(
            "the script has changed the OSDs that it lists"),
        _ => LineTranslator.Translate(command.Words, HostOf(command)),
    };

    /// <summary>A prompt that was copied from a manual names a host of another cluster.</summary>
    private string? HostOf(ScriptCommand command) =>
        command.PromptHost is { } prompt && command.RemoteHost is null && operations.Inventory.Knows(prompt)
            ? prompt
            : command.RemoteHost ?? request.Host;

    private string? OutputOf(ScriptCommand command)
    {
        var map = operations.Map;
        var tree = CrushIndex.Of(map.Client.Crush);
        return CephLine.RemoveClientOptions(command.Words) switch
        {
            ["hostname"] or ["hostname", "-s"] => HostOf(command)?.Split('.')[0],
            _ when command.Words.Any(static word => word.Contains("json", StringComparison.Ordinal)) => null,
            ["ceph", "fsid"] => $"{map.Client.Fsid}",
            ["ceph", "osd", "ls"] => string.Join('\n', OsdIds.Of(map)),
            ["ceph", "osd", "ls-tree", var name] when tree.Find(name) is { } bucket => string.Join('\n', tree.DevicesBelow(bucket).Order()),
            ["ceph", "osd", "ls-tree", var name] when UnknownValue.IsIn(name) => name,
            _ => null,
        };
    }
}
