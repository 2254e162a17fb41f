namespace MgrPlatform.Modules.Packages;

/// <summary>The outcome of loading a plugin without starting it.</summary>
/// <param name="Problem">Why it would not run; null if it would.</param>
/// <param name="IsHostAtFault">The interpreter is missing, or the module loaded and reported that it cannot run on this host.</param>
public sealed record LoadResult(string? Problem, bool IsHostAtFault)
{
    /// <summary>One message for each misspelled property. The module loads despite them.</summary>
    public IReadOnlyList<string> Misspellings { get; init; } = [];
}
