namespace MgrPlatform.Plugins.Rebalance.Steps;

internal enum Outcome
{
    Running,

    /// <summary>The job cannot finish without an operator.</summary>
    Blocked,

    /// <summary>Nothing is left to move.</summary>
    Done,
}

/// <summary>What one step of a job does.</summary>
internal sealed record Decision(Outcome Outcome, string Message, IReadOnlyList<Remap> Remaps, JobState State, JobMemory Memory);
