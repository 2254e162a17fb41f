using MgrPlatform.Placement.Runbooks;
using MgrPlatform.Placement.Shell;

namespace MgrPlatform.Placement.Assessments;

/// <summary>The assessment of one command of a script.</summary>
internal sealed class Step(ScriptCommand command)
{
    public ScriptCommand Command => command;

    /// <summary>How the command was understood, such as "stop osd.3".</summary>
    public List<string> Meanings { get; } = [];

    /// <summary>Why the command is not simulated; null if it is.</summary>
    public string? Gap { get; private set; }

    public string Reply { get; private set; } = "";

    /// <summary>Those of the states during and after it, without the recovery from failures.</summary>
    public List<Reason> Reasons { get; } = [];

    /// <summary>What it causes apart from the state that it leaves.</summary>
    public List<Reason> SideEffects { get; } = [];

    public string Verdict => Reason.VerdictOf([.. Reasons, .. SideEffects]) is var verdict && Gap is not null && verdict == "safe"
        ? "warning"
        : verdict;

    /// <summary>Whether it waits or sleeps, so that data can move.</summary>
    public bool TakesTime { get; set; }

    /// <summary>Whether it is a loop that proves nothing.</summary>
    public bool EndsAtOnce { get; set; }

    /// <summary>What it does, up to the operation that is being simulated.</summary>
    public List<Operation> Operations { get; } = [];

    public void Add(Outcome outcome)
    {
        Gap ??= outcome.Gap;
        Reply = outcome.Reply.Length > 0 ? outcome.Reply : Reply;
        SideEffects.AddRange(outcome.Reason is { } reason ? [reason] : []);
    }
}
