namespace MgrPlatform.Configuration;

/// <summary>The declaration of a Ceph option.</summary>
/// <param name="Type">Ceph's type name, such as <c>int</c>, <c>secs</c> or <c>str</c>.</param>
/// <param name="CanUpdate">Whether the option can be changed at runtime.</param>
/// <param name="Choices">The allowed values, or empty if any value of the type is allowed.</param>
/// <param name="Minimum">The lowest allowed value, or null if there is no limit.</param>
/// <param name="Maximum">The highest allowed value, or null if there is no limit.</param>
public sealed record ConfigOption(
    string Name, string Type, string Level, bool CanUpdate, string Default, IReadOnlyList<string> Choices, decimal? Minimum = null,
    decimal? Maximum = null)
{
    /// <summary>
    /// The type of the <c>debug_*</c> options, whose values have a log level and a memory level, such as <c>5/20</c>. There is one
    /// such option per subsystem, and Ceph does not list them with its other options.
    /// </summary>
    public const string DebugType = "debug";

    /// <summary>The option's description. It is set only for module options.</summary>
    public string Description { get; init; } = "";
}
