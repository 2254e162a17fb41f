using System.Text.Json;

namespace MgrPlatform.Modules.Catalog;

/// <summary>
/// The manifest field in which a .NET package records the SDK of its assembly, which does not load on a manager with an earlier SDK. Such a
/// manager refuses the package when it fetches it, also if it predates the field. It then reports the problem and yields to a standby.
/// </summary>
public static class NeededSdk
{
    public const string Field = "sdk_version";

    /// <summary>Earlier managers refuse the field, so it would keep an earlier assembly from a manager that can load it.</summary>
    private static readonly Version FirstWithField = new(0, 10, 0);

    /// <returns>The field's value for a package that has this assembly, or null if the package gets no such field.</returns>
    public static string? Of(string assembly) =>
        AssemblyFile.FindSdk(assembly) is { } sdk && sdk >= FirstWithField ? sdk.ToString() : null;

    internal static string? FindProblem(JsonElement manifest)
    {
        if (!manifest.TryGetProperty(Field, out var value))
        {
            return null;
        }

        if (value.ValueKind != JsonValueKind.String || !Version.TryParse(value.GetString(), out var sdk) || sdk.Revision >= 0)
        {
            return $"{Field}: must be a version such as \"{FirstWithField}\"; remove this field, because 'mgrp module pack' writes it";
        }

        var own = PluginRequirements.ProductVersion;
        return sdk > Version.Parse(own)
            ? $"{Field}: it was built with the SDK of mgrp {sdk}, but this is mgrp {own}; upgrade mgrp, or pack the module with {own}"
            : null;
    }
}
