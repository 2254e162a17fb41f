namespace MgrPlatform.Modules.Findings;

/// <summary>In ascending order.</summary>
internal enum Severity
{
    Ok,
    Info,
    Warning,
    Critical,
}
