using MgrPlatform.Placement.Runbooks;
using MgrPlatform.Placement.Shell;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Finds the waits that a script cannot rely on, and the <c>mgrp guard</c> line to use instead.</summary>
internal static class GuardAdvice
{
    public static void AddTo(List<Step> steps)
    {
        // A line inside a for loop has several steps, and gets its advice once.
        var loops = steps.Index().Where(static one => one.Item.EndsAtOnce).DistinctBy(static one => one.Item.Command.Line);
        foreach (var (index, loop) in loops)
        {
            var remedy = FindRemedy(steps[..index], steps[(index + 1)..]);
            if (remedy is not null || loop.Gap is not null)
            {
                var text = $"The loop in line {loop.Command.Line} can end before the cluster shows a change, so it counts as no wait.";
                loop.SideEffects.Add(ShortWait(text, remedy ?? "Instead, run the next change as: mgrp guard CHANGE -- COMMAND || exit"));
            }
        }

        foreach (var (index, step) in steps.Index().Where(static one => one.Item.Command is { Guard: not null, ExitsOnFailure: false }))
        {
            if (steps.Skip(index + 1).Any(later => IsDisruptive(later) && !later.Command.Requires.Contains(step.Command.Guard)))
            {
                var text = $"The script continues if the guard in line {step.Command.Line} fails or times out.";
                step.SideEffects.Add(Reason.AssumedWait(text) with { Remedy = "Add '|| exit' to that line." });
            }
        }
    }

    public static Reason ShortWait(string text, string? remedy) => Reason.Warning("short_wait", text) with { Remedy = remedy };

    /// <returns>Null unless the step is unguarded and has one of the verbs.</returns>
    public static string? Wrap(Step step, params Verb[] verbs)
    {
        var command = step.Command;
        if (command.Guard is not null || step.Operations.FindAll(one => verbs.Contains(one.Verb)) is not [var first, ..] operations)
        {
            return null;
        }

        var change = DescribeChange(command, operations);
        if (command.IsShortForm)
        {
            return $"Instead, run line {command.Line} as: mgrp guard {change} -- COMMAND || exit";
        }

        return first.Verb == Verb.Reboot && command.RemoteHost is null
            ? $"Instead of line {command.Line}, run on another host: mgrp guard {change} -- ssh {first.Target} {command.Text} || exit"
            : $"Instead, run line {command.Line} as: mgrp guard {change} -- {command.Text} || exit";
    }

    /// <summary>It keeps the line's variables, because the line may be in a loop.</summary>
    private static string DescribeChange(ScriptCommand command, List<Operation> operations)
    {
        var verb = operations[0].Verb.ToString().ToLowerInvariant();
        if (command.IsShortForm)
        {
            return command.Text;
        }

        if (command.Text.Contains('$'))
        {
            return operations is [{ Verb: Verb.Reboot }]
                && command.Text.Split(' ') is ["ssh", var host, ..] && host.TrimStart('"') is ['$', not '(', ..] && !host.Contains('@')
                && command.Text.Count('$') == 1
                ? $"{verb} {host}"
                : $"\"{command.Text.Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
        }

        // The short forms cannot name the daemons of one type on a host.
        return operations.Exists(static one => one.Target is { Type: not null, Id: null })
            ? $"'{command.Text.Replace("'", @"'\''", StringComparison.Ordinal)}'"
            : $"{verb} {string.Join(' ', operations.Select(static one => one.Target))}";
    }

    private static bool IsDisruptive(Step step) =>
        step.Operations.Exists(static one => !one.ChangesNothing && one.Words is not ["osd", "unset" or "unset-group", ..]);

    private static string? FindRemedy(List<Step> earlier, List<Step> later)
    {
        var recent = Enumerable.Reverse(earlier).Where(IsDisruptive).ToList();
        var drained = recent.Select(ListDrained).TakeWhile(static names => names.Count > 0).Reverse().SelectMany(static names => names);
        if (string.Join(' ', drained.Distinct()) is [_, ..] targets)
        {
            return $"Instead, wait with: mgrp guard remove {targets} || exit";
        }

        return recent.Take(1).Select(static step => Wrap(step, Verb.Reboot, Verb.Restart, Verb.Start))
            .Concat(later.Select(static step => Wrap(step, Verb.Reboot, Verb.Restart, Verb.Stop)))
            .FirstOrDefault(static remedy => remedy is not null);
    }

    private static List<Target> ListDrained(Step step) =>
    [
        .. step.Operations.SelectMany(static operation => operation switch
        {
            { Verb: Verb.Drain or Verb.DrainForReplacement } => [operation.Target],
            { Words: ["osd", "out", .. var osds] } => osds.Select(Target.Osd),

            // One pattern with ".." for these two would take minutes to compile, because its indexes can overlap with the others'.
            { Words: ["osd", "reweight", var osd, "0" or "0.0"] } => [Target.Osd(osd)],
            { Words: ["osd", "crush", "reweight", var osd, "0" or "0.0"] } => [Target.Osd(osd)],
            { Words: ["osd", "crush", "reweight-subtree", var bucket, "0" or "0.0"] } => [new Target(Place: bucket)],
            _ => [],
        }),
    ];
}
