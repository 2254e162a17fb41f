namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What <see cref="PackageCommitter"/> has done with a change.</summary>
/// <param name="Data">The decision about the stored data. If it is a refusal, nothing was committed.</param>
/// <param name="LoadProblem">Why the committed code does not run; null if it does.</param>
internal sealed record CommitResult(DataPlan Data, string? LoadProblem = null)
{
    /// <summary>The new code did not load, so the previous code was committed again.</summary>
    public bool IsReverted { get; init; }

    /// <summary>The module still has the code that it had before the change.</summary>
    public bool IsRejected => Data.Refusal is not null || IsReverted;
}
