using System.Text.Json;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// The manifest field in which a .NET package records the SDK of its assembly, which does not load on a manager with an earlier SDK. Such a
/// manager refuses the package when it fetches it. It then reports the problem and yields to a standby.
/// </summary>
public static class NeededSdk
{
    public const string Field = "sdk_version";

    /// <returns>The field's value for a package that has this assembly, or null if the assembly does not name its SDK.</returns>
    public static string? Of(string assembly) => AssemblyFile.FindSdk(assembly)?.ToString();

    internal static string? FindProblem(JsonElement manifest)
    {
        if (!manifest.TryGetProperty(Field, out var value))
        {
            return null;
        }

        if (value.ValueKind != JsonValueKind.String || !Version.TryParse(value.GetString(), out var sdk) || sdk.Revision >= 0)
        {
            return $"{Field}: must be a version such as \"0.10.0\"; remove this field, because 'mgrp module pack' writes it";
        }

        var own = PluginRequirements.ProductVersion;
        return sdk > Version.Parse(own)
            ? $"{Field}: it was built with the SDK of mgrp {sdk}, but this is mgrp {own}; upgrade mgrp, or pack the module with {own}"
            : null;
    }
}
