namespace MgrPlatform.PluginSdk.Placement;

/// <summary>The values of <see cref="PreviewResult.Verdict"/> and <see cref="PreviewReason.Severity"/>.</summary>
public static class PreviewVerdict
{
    /// <summary>No reason against the change was found.</summary>
    public const string Safe = "safe";

    /// <summary>The change has a risk that the operator should review.</summary>
    public const string Warning = "warning";

    /// <summary>The change should not be made.</summary>
    public const string Unsafe = "unsafe";
}
