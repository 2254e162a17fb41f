namespace MgrPlatform.Configuration;

/// <summary>An option that daemons know.</summary>
/// <param name="Type">Ceph's word: <c>int</c>, <c>secs</c>, <c>str</c> …</param>
/// <param name="CanUpdate">It may change while a daemon runs.</param>
/// <param name="Choices">Empty for any value of the type.</param>
/// <param name="Minimum">Null for none.</param>
/// <param name="Maximum">Null for none.</param>
public sealed record ConfigOption(
    string Name, string Type, string Level, bool CanUpdate, string Default, IReadOnlyList<string> Choices, decimal? Minimum = null,
    decimal? Maximum = null)
{
    /// <summary>
    /// How much is logged, and how much is kept in memory: <c>5/20</c>. There is one for each part of a daemon,
    /// and Ceph does not list them.
    /// </summary>
    public const string DebugType = "debug";

    /// <summary>Known of modules' options only.</summary>
    public string Description { get; init; } = "";
}
