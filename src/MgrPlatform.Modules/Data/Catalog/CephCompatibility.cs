using System.Text.Json;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// <c>"compatibility": "ceph-mgr"</c> gives a module a name and a version for a package, and keeps the behavior that it has without a
/// manifest.
/// </summary>
public static class CephCompatibility
{
    public const string Field = "compatibility";
    public const string Value = "ceph-mgr";

    private static readonly string[] Excluded = ["capabilities", "sandbox", "limits", "isolation", "pages"];

    /// <returns>The manifest, with unrestricted capabilities if it has the field.</returns>
    internal static PluginManifest Apply(JsonElement root, PluginManifest manifest, List<string> problems)
    {
        if (!root.TryGetProperty(Field, out var value))
        {
            return manifest;
        }

        if (value.ValueKind != JsonValueKind.String || value.GetString() != Value)
        {
            problems.Add($"{Field}: must be '{Value}'");
        }

        if (manifest.Language != PluginLanguage.Python)
        {
            problems.Add($"{Field}: applies only to language 'python'; remove this field");
        }

        problems.AddRange(Excluded
            .Where(name => root.TryGetProperty(name, out _))
            .Select(static name => $"{name}: cannot be combined with '{Field}'; remove one of the two fields"));
        return manifest with { Capabilities = PluginCapabilities.Unrestricted };
    }
}
