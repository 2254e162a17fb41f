namespace MgrPlatform.PluginSdk;

/// <summary>The values of <see cref="ResultFinding.Severity"/> and <see cref="ResultFindings.FailOn"/>.</summary>
public static class FindingSeverity
{
    /// <summary>Needs action now.</summary>
    public const string Critical = "critical";

    /// <summary>Needs attention.</summary>
    public const string Warning = "warning";

    /// <summary>Worth knowing.</summary>
    public const string Info = "info";

    /// <summary>A check passed. It is not a value of <c>FailOn</c>.</summary>
    public const string Ok = "ok";
}
