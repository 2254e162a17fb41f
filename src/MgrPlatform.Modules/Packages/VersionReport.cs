namespace MgrPlatform.Modules.Packages;

/// <summary>What one manager has of the enabled modules, and why it lacks a package; both by module.</summary>
internal sealed record VersionReport(int Format, Dictionary<string, string> Versions, Dictionary<string, string> Problems)
{
    public const int CurrentFormat = 1;
}
