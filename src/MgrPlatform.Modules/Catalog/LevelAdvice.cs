using MgrPlatform.Modules.Basics;

namespace MgrPlatform.Modules.Catalog;

/// <summary>Tells an author where the level matters for a module.</summary>
public static class LevelAdvice
{
    /// <summary>Begins a warning in a module's log. It fails no check, because the module's level allows such a write.</summary>
    public const string DroppedWrite = "what the module writes to its store before its migration is not stored";

    private const int MaxSubjects = 10;

    /// <summary>A module without a <see cref="LevelUse"/> is not affected by these. Any other rule is always listed.</summary>
    private static readonly string[] Detected =
    [
        LevelRule.StrictChecks, LevelRule.PackSkipsLeftovers, LevelRule.LinkedDataReloads, LevelRule.LibrariesFirst,
        LevelRule.JsonAttributes, LevelRule.ValidationAttributes, LevelRule.StrictCommandArguments,
        LevelRule.RequestBinding, LevelRule.CheckedConventions, LevelRule.LostCommands, LevelRule.CompleteStoredValues,
        LevelRule.CommandResults, LevelRule.RequestCharset, LevelRule.SdkMgrModule, LevelRule.DeferredWrites, LevelRule.UndoneMigrations,
    ];

    /// <returns>A warning with the line to add, if the manifest names no level.</returns>
    public static string[] FindMissing(Plugin plugin) => plugin.Manifest is { Level: null }
        ? [$"{PluginManifest.FileName} names no level, so the module may get the behavior of an old release. Add \"{ModuleLevel.Field}\": "
            + $"\"{ModuleLevel.Newest}\". If it was written for mgrp 0.6 or 0.7, name that level instead"]
        : [];

    /// <summary>One line for each rule of a later level that would affect the module.</summary>
    /// <param name="loaded">The uses that were found by running it.</param>
    public static IEnumerable<string> DescribeRaise(Plugin plugin, ModuleLevel level, IEnumerable<LevelUse> loaded)
    {
        var uses = loaded.Concat(FindInFolder(plugin)).ToLookup(static use => use.Rule);
        foreach (var rule in LevelTable.Rules.Where(rule => !level.Has(rule.Name)))
        {
            if (uses.Contains(rule.Name))
            {
                yield return $"from {rule.Level}: {rule.Change} Affected: {List(uses[rule.Name])}";
            }
            else if (ModuleLevel.AppliesTo(rule.Language, plugin.Language) && !Detected.Contains(rule.Name))
            {
                yield return $"from {rule.Level}: {rule.Change}";
            }
        }
    }

    /// <returns>A warning if the level is only assumed, and the module behaved differently in the releases that had no levels.</returns>
    public static string? FindConflict(ModuleLevel level, IEnumerable<LevelUse> uses)
    {
        var released = LevelChoice.RulesOf(LevelChoice.LastWithoutField).Except([LevelRule.StrictChecks]);
        var conflicts = uses.Where(use => released.Contains(use.Rule)).ToList();
        if (level is not { IsAssumed: true, Name: LevelChoice.First or LevelChoice.LastWithoutField } || conflicts.Count == 0)
        {
            return null;
        }

        var other = level.Name == LevelChoice.First ? LevelChoice.LastWithoutField : LevelChoice.First;
        return $"level {level.Name} is assumed, but mgrp {other} treated this differently: {List(conflicts)}. "
            + $"Add \"{ModuleLevel.Field}\": \"{level.Name}\" to {PluginManifest.FileName}, "
            + $"or \"{ModuleLevel.Field}\": \"{other}\" if the module was written for mgrp {other}";
    }

    internal static IEnumerable<LevelUse> FindInAssembly(string path)
    {
        var facts = AssemblyFacts.Read(path);
        var json = facts?.JsonUses.Select(static name => new LevelUse(LevelRule.JsonAttributes, name));
        var validation = facts?.ValidationUses.Select(static name => new LevelUse(LevelRule.ValidationAttributes, name));
        return [.. json ?? [], .. validation ?? []];
    }

    /// <summary>The first data file behind a link, if its changes do not reload the module.</summary>
    internal static LevelUse[] FindUnwatchedData(Plugin plugin)
    {
        // The catalog watches the files, and knows no kept level.
        if (plugin.Manifest is null || ModuleLevel.In(plugin.Folder, plugin.Manifest).Has(LevelRule.LinkedDataReloads))
        {
            return [];
        }

        try
        {
            return FolderFiles.Sources(plugin.Folder).FirstOrDefault(static entry => entry.IsLinkedData) is { } file
                ? [new LevelUse(LevelRule.LinkedDataReloads, $"a change of the linked {Path.GetRelativePath(plugin.Folder, file.Path)}")]
                : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // The next scan reports the folder.
        }
    }

    private static IEnumerable<LevelUse> FindInFolder(Plugin plugin)
    {
        foreach (var command in plugin.IsCephPlugin ? [] : plugin.Capabilities.Commands)
        {
            yield return new LevelUse(LevelRule.StrictCommandArguments, $"'{command}'");
        }

        if (plugin.Manifest is { StoreVersion: > 1 })
        {
            yield return new LevelUse(LevelRule.UndoneMigrations, "the migration step");
        }

        foreach (var file in FolderFiles.SourcesAndLeftovers(plugin.Folder).Where(static file => file.IsLeftover))
        {
            yield return new LevelUse(LevelRule.PackSkipsLeftovers, Path.GetRelativePath(plugin.Folder, file.Path));
        }
    }

    internal static string List(IEnumerable<LevelUse> uses)
    {
        var subjects = uses.Select(static use => ModuleText.OneLine(use.Subject)).Distinct().Order(StringComparer.Ordinal).ToList();
        var rest = subjects.Count > MaxSubjects ? $" and {subjects.Count - MaxSubjects} more" : "";
        return string.Join(", ", subjects.Take(MaxSubjects)) + rest;
    }
}
