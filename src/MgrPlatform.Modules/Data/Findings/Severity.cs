namespace MgrPlatform.Modules.Data.Findings;

/// <summary>In ascending order.</summary>
internal enum Severity
{
    Ok,
    Info,
    Warning,
    Critical,
}
