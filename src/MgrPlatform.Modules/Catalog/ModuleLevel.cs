using System.Text.Json;
using MgrPlatform.PluginSdk.Testing.Levels;

namespace MgrPlatform.Modules.Catalog;

/// <summary>The behavior that a module was written for. The table of levels and their rules is plugin-sdk/protocol/levels.json.</summary>
/// <param name="Reason">How it was determined, such as <c>built with SDK 0.6</c>.</param>
/// <param name="IsAssumed">Nothing proves it, so the module may have been written for another level.</param>
public sealed record ModuleLevel(string Name, string Reason, bool IsAssumed)
{
    public const string Field = LevelChoice.Field;
    public const string SchemaField = "$schema";

    private const string SchemaPrefix = "urn:mgrp:level:";

    public static string Newest => LevelTable.Levels[^1];

    /// <summary>Ceph's own modules are written for ceph-mgr, where a module's file never hides a library.</summary>
    public static ModuleLevel OfCeph { get; } = new(LevelChoice.LastWithoutField, "part of Ceph", IsAssumed: false);

    /// <summary>An assumption never fails a check, because the module may have been written before that check.</summary>
    public IEnumerable<string> Rules => LevelChoice.RulesOf(Name).Where(rule => !IsAssumed || rule != LevelRule.StrictChecks);

    /// <summary>
    /// The manifest field that records it in a package. A manager that predates <see cref="Field"/> refuses that field, but ignores
    /// <see cref="SchemaField"/>. It must refuse a package only if the level is later than its own.
    /// </summary>
    public (string Name, string Value) PackedField =>
        Name is LevelChoice.First or LevelChoice.LastWithoutField ? (SchemaField, SchemaPrefix + Name) : (Field, Name);

    /// <param name="assembly">The path of a .NET module's assembly, which need not exist.</param>
    /// <param name="folder">The plugin's folder, if it is a .NET module.</param>
    public static ModuleLevel Of(PluginManifest? manifest, string? assembly = null, string? folder = null)
    {
        var choice = LevelChoice.Of(manifest?.Level, manifest?.Requires.Mgrp?.ToString(), assembly, folder);
        return new ModuleLevel(choice.Name, choice.Reason, choice.IsAssumed);
    }

    /// <param name="rule">A constant of <see cref="LevelRule"/>.</param>
    public bool Has(string rule) => Rules.Contains(rule);

    /// <summary>The oldest level with the same rules for this language. A package of that level installs on more managers.</summary>
    public ModuleLevel OldestEquivalent(PluginLanguage language)
    {
        // Only the author's tools enforce LostCommands, so it needs no newer manager.
        var rules = LevelTable.Rules.Where(
            rule => rule.Name != LevelRule.LostCommands && Has(rule.Name) && AppliesTo(rule.Language, language));
        return this with { Name = rules.Select(static rule => rule.Level).LastOrDefault(LevelChoice.First) };
    }

    /// <param name="ruleLanguage">Null for a rule of all languages.</param>
    internal static bool AppliesTo(string? ruleLanguage, PluginLanguage language) =>
        ruleLanguage?.Equals(language.ToString(), StringComparison.OrdinalIgnoreCase) ?? true;

    /// <returns>The level that a manifest names, or null.</returns>
    internal static string? Read(JsonElement manifest, List<string> problems)
    {
        string? level;
        if (manifest.TryGetProperty(Field, out var value))
        {
            level = value.ValueKind == JsonValueKind.String ? value.GetString() : null;
        }
        else if (manifest.TryGetProperty(SchemaField, out value) && value.ToString().StartsWith(SchemaPrefix, StringComparison.Ordinal))
        {
            level = value.ToString()[SchemaPrefix.Length..];
        }
        else
        {
            return null;
        }

        if (LevelChoice.FindProblem(level) is { } problem)
        {
            problems.Add(problem);
        }

        return level;
    }
}
