using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>What a module declared when it was last loaded.</summary>
/// <param name="Stamp">The stamp of the inspected files; null if the declarations are used only until the next inspection.</param>
/// <param name="Problem">Why it would not run; empty if no reason is known.</param>
internal sealed record ModuleDescription(ulong? Stamp, ModuleDeclarations Declarations, string Problem = "")
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    /// <summary>The consecutive attempts that failed for a reason that may pass.</summary>
    public int Failures { get; init; }

    public TimeSpan? RetryAt { get; init; }

    /// <summary>An earlier host stored it. Libraries may have been changed or removed since then.</summary>
    public bool IsStored { get; init; }

    /// <summary>The module was killed or timed out while it was inspected. What it declared earlier stays known.</summary>
    public static ModuleDescription AfterFailure(ModuleDescription? earlier, ulong stamp, string problem, TimeSpan now)
    {
        var failures = earlier?.Stamp == stamp ? earlier.Failures + 1 : 1;
        var declarations = earlier?.Declarations ?? ModuleDeclarations.None;
        return new ModuleDescription(stamp, declarations with { CanRun = true, Reason = "" }, problem)
        {
            Failures = failures,
            RetryAt = failures < MaxAttempts ? now + RetryDelay : null,
        };
    }

    public bool IsCurrent(ulong stamp, TimeSpan now) => Stamp == stamp && (RetryAt is null || now < RetryAt);
}
