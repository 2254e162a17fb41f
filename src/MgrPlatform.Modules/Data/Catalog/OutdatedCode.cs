using System.Text.Json;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// Recognizes code that asks for the behavior of an earlier mgrp, which no longer exists. Such code is not started, because it would
/// silently do something else than it was written for. Its manifest stays valid, so that the module stays installed with its data.
/// </summary>
public static class OutdatedCode
{
    public const string LevelField = "level";
    public const string SchemaField = "$schema";

    /// <summary>The value of <see cref="LevelField"/> that means today's behavior.</summary>
    private const string CurrentLevel = "0.9";

    private const string SchemaPrefix = "urn:mgrp:level:";
    private const string FirstLevel = "0.6";

    private static readonly Version OldestSdk = new(0, 7, 0);

    /// <returns>Why the code is not started, with the remedy; null if it may start.</returns>
    public static string? FindRefusal(Plugin plugin)
    {
        const string Upgrade = "For a package, also raise its version, run 'mgrp module pack', and then 'ceph module upgrade'. "
            + "The module's data is kept";
        if (HasOldSdk(plugin))
        {
            return $"it was built with the SDK of mgrp {plugin.Sdk!.ToString(2)}, whose behavior this mgrp no longer has. "
                + $"Adapt it as the changelog of 0.11.0 describes, and build it again. {Upgrade}";
        }

        return plugin is { IsCephPlugin: false, Manifest.OutdatedLevel: not null }
            ? $"it was written for an earlier mgrp: its {PluginManifest.FileName} names a level below {CurrentLevel}, which this mgrp "
                + $"no longer has. Adapt it as the changelog of 0.11.0 describes, and remove the field that names the level, "
                + $"\"{LevelField}\" or \"{SchemaField}\". {Upgrade}"
            : null;
    }

    /// <summary>Whether it is a .NET module that has stored its values without applying their JSON attributes.</summary>
    internal static bool StoresPlainJson(Plugin plugin) =>
        HasOldSdk(plugin) || plugin.Manifest is { Language: PluginLanguage.DotNet, OutdatedLevel: FirstLevel };

    /// <returns>The level that a manifest names, if that is not the current one. Earlier packages name it in <c>$schema</c>.</returns>
    internal static string? ReadLevel(JsonElement manifest, List<string> problems)
    {
        string? level = CurrentLevel;
        if (manifest.TryGetProperty(LevelField, out var value))
        {
            level = value.ValueKind == JsonValueKind.String ? value.GetString() : null;
        }
        else if (manifest.TryGetProperty(SchemaField, out value) && value.ToString().StartsWith(SchemaPrefix, StringComparison.Ordinal))
        {
            level = value.ToString()[SchemaPrefix.Length..];
        }

        if (level is FirstLevel or "0.7" or "0.8")
        {
            return level;
        }

        if (level != CurrentLevel)
        {
            problems.Add($"{LevelField}: must be \"{CurrentLevel}\", with the quotes; remove this field, because it has no effect");
        }

        return null;
    }

    private static bool HasOldSdk(Plugin plugin) => plugin.Sdk is { } sdk && sdk < OldestSdk;
}
