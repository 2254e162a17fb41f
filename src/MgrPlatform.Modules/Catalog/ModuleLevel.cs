using System.Text.Json;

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

    /// <summary>
    /// The package records the first level, which its author may have named. Its stored values therefore stay plain, unless the stored
    /// data shows that the module was written for the other form.
    /// </summary>
    public bool KeepsPlainValues { get; private init; }

    public IEnumerable<string> Rules => LevelChoice.RulesFor(Name, IsAssumed).Union(NeedsDeferredWrites ? [LevelRule.DeferredWrites] : []);

    /// <summary>
    /// A package records a script's level 0.8 as 0.7, in the first field of its manifest, and mgrp 0.8.0 did the same for level 0.7. The
    /// record of a real 0.7 therefore goes last. Older managers would refuse or misread any other mark.
    /// </summary>
    public bool MustEndManifest => Name == LevelChoice.LastWithoutField && !NeedsDeferredWrites;

    /// <summary>Whatever the level's name is, the manifest shows that the module may have been written for mgrp 0.8.</summary>
    private bool NeedsDeferredWrites { get; init; }

    /// <param name="assembly">The path of a .NET module's assembly, which need not exist.</param>
    /// <param name="kept">The level of the code that this code replaces.</param>
    /// <param name="ofSdkCopy">See <see cref="Plugin.SdkCopyLevel"/>.</param>
    public static ModuleLevel Of(PluginManifest? manifest, string? assembly = null, string? kept = null, string? ofSdkCopy = null)
    {
        var choice = LevelChoice.Of(manifest?.Level, manifest?.Requires.Mgrp?.ToString(), assembly, kept, ofSdkCopy);

        // 'pack' of mgrp 0.8.0 also recorded a level that it had only assumed.
        var isDoubtful = manifest is { Language: PluginLanguage.DotNet, Level: LevelChoice.First, HasLevelField: false };
        var isLowered = manifest is { Level: LevelChoice.LastWithoutField, HasLevelField: false, BeginsWithLevelRecord: true };
        return new ModuleLevel(choice.Name, choice.Reason, choice.IsAssumed || isDoubtful)
        {
            KeepsPlainValues = isDoubtful,
            NeedsDeferredWrites = manifest is { HasStoreVersion: true } || (isLowered && manifest!.Language != PluginLanguage.DotNet),
        };
    }

    internal static ModuleLevel In(string folder, PluginManifest manifest, string? kept = null, string? ofSdkCopy = null) =>
        Of(manifest, manifest.Language == PluginLanguage.DotNet ? Path.Combine(folder, manifest.Assembly) : null, kept, ofSdkCopy);

    /// <param name="rule">A constant of <see cref="LevelRule"/>.</param>
    public bool Has(string rule) => Rules.Contains(rule);

    /// <summary>
    /// The manifest field that records it in a package, as the oldest level that has the same rules for this language. A manager that
    /// predates <see cref="Field"/> refuses that field, but ignores <see cref="SchemaField"/>. It cannot load a new .NET build anyway.
    /// </summary>
    public (string Name, string Value) PackedField(PluginLanguage language, bool isNewBuild)
    {
        // Only the author's tools enforce LostCommands, so it needs no newer manager. The record's position shows DeferredWrites.
        var names = LevelChoice.RulesOf(Name).Except([LevelRule.LostCommands, LevelRule.DeferredWrites]);
        var rules = LevelTable.Rules.Where(rule => names.Contains(rule.Name) && AppliesTo(rule.Language, language));
        var level = rules.Select(static rule => rule.Level).LastOrDefault(LevelChoice.First);
        var suitsOldManagers = !isNewBuild && level is LevelChoice.First or LevelChoice.LastWithoutField;
        return suitsOldManagers ? (SchemaField, SchemaPrefix + level) : (Field, level);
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
