using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>What one manager has of the enabled modules, and why it lacks a package; both by module.</summary>
internal sealed record VersionReport(int Format, Dictionary<string, string> Versions, Dictionary<string, string> Problems)
{
    public const int CurrentFormat = 1;

    /// <summary>The versions on the disk of a standby that differ from the loaded ones.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? Unloaded { get; init; }

    /// <summary>The version that it would load as the active manager. A warm constructor that writes fails only on a standby.</summary>
    public string? FindAvailable(string module) => Unloaded?.GetValueOrDefault(module) ?? Versions.GetValueOrDefault(module);
}
