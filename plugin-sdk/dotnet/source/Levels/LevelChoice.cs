using System.Text.RegularExpressions;

namespace MgrPlatform;

/// <summary>Decides which level a module has. The host and the in-memory test host both compile this directory.</summary>
/// <param name="IsAssumed">Nothing proves it, so the module may have been written for another level.</param>
internal sealed partial record LevelChoice(string Name, string Reason, bool IsAssumed = false)
{
    public const string Field = "level";

    // The levels that were released before the field existed. A later one is never inferred.
    public const string First = "0.6";
    public const string LastWithoutField = "0.7";

    /// <summary>An assumption never causes harm. It also fails no check, because the module may be older than that check.</summary>
    public static IEnumerable<string> RulesFor(string level, bool isAssumed) => isAssumed
        ? RulesOf(level).Union(["pack_skips_leftovers", "complete_stored_values"]).Except(["strict_checks"])
        : RulesOf(level);

    /// <param name="declared">The manifest's level, which is one of the table.</param>
    /// <param name="required">The manifest's <c>requires.mgrp</c>.</param>
    /// <param name="assembly">The path of a .NET module's assembly.</param>
    /// <param name="kept">The level of the code that this code replaces. It outranks whatever an edit of the code can change.</param>
    /// <param name="ofSdkCopy">The level that mgrp 0.8.0 took from the plugin's <c>.sdk</c> directory in this cluster.</param>
    public static LevelChoice Of(string? declared, string? required, string? assembly, string? kept = null, string? ofSdkCopy = null)
    {
        if (declared is not null)
        {
            return new(declared, "set in plugin.json");
        }

        var last = Version.Parse(LastWithoutField);
        var facts = assembly is null ? null : AssemblyFacts.Read(assembly);

        // A later SDK proves nothing, because it also builds old source code.
        if (facts?.Sdk is { } sdk && sdk <= last)
        {
            return new(sdk == last ? LastWithoutField : First, $"built with SDK {sdk}");
        }

        if (ExcludesFirst().IsMatch(required ?? "") && kept is null or First or LastWithoutField)
        {
            return new(LastWithoutField, $"requires mgrp {required}");
        }

        LevelChoice inferred = facts switch
        {
            { UsesInjection: true } => new(LastWithoutField, "uses dependency injection"),
            _ when ofSdkCopy is not null => new(ofSdkCopy, "mgrp 0.8.0 took it from .sdk", IsAssumed: true),
            { LeavesAttributesToSdk: true } => new(LastWithoutField, "has attributes that it does not apply itself", IsAssumed: true),
            _ => new(First, "the default", IsAssumed: true),
        };
        return kept != inferred.Name && LevelTable.Levels.Contains(kept) ? new(kept!, "kept from earlier code", IsAssumed: true) : inferred;
    }

    /// <summary>The names of the rules of a level and of all lower ones.</summary>
    public static IEnumerable<string> RulesOf(string level) => LevelTable.Rules
        .Where(rule => Array.IndexOf(LevelTable.Levels, rule.Level) <= Array.IndexOf(LevelTable.Levels, level))
        .Select(static rule => rule.Name);

    /// <param name="level">Null if the field is not a string.</param>
    public static string? FindProblem(string? level) => LevelTable.Levels.Contains(level)
        ? null
        : $"{Field}: must be one of the strings \"{string.Join("\", \"", LevelTable.Levels)}\"{DescribeMistake(level)}";

    private static string DescribeMistake(string? level)
    {
        if (level is null)
        {
            return ", with the quotes";
        }

        var isLater = Version.TryParse(level, out var given)
            && new Version(given.Major, given.Minor) > Version.Parse(LevelTable.Levels[^1]);
        return isLater ? $"; either \"{given}\" needs a newer mgrp, or that release added no level" : "";
    }

    [GeneratedRegex(LevelTable.ExcludesFirst)]
    private static partial Regex ExcludesFirst();
}
