using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Documents;

/// <summary>A document name such as <c>pg_stats pgid state</c>, which selects fields of the PGs' statistics.</summary>
public static class PgSelection
{
    /// <summary>The document that has all fields. It is also the capability that a selection needs.</summary>
    public const string Whole = "pg_stats";

    private const string Prefix = $"{Whole} ";
    private const int MaxNameLength = 4096; // About twice the length of all fields.
    private const int MaxTypos = 2;

    public static bool Is(string document) => document.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The document from whose data this one is made.</summary>
    public static string SourceOf(string document) => Is(document) ? Whole : document;

    /// <summary>The selected fields, sorted and without duplicates. Null if the name is not a valid selection.</summary>
    public static string[]? FindFields(string document) => Is(document) && FindProblem(document) is null ? Split(document) : null;

    /// <summary>Does nothing for the name of another document.</summary>
    /// <exception cref="ModuleCallException">The selection is empty, or has an unknown field.</exception>
    internal static void Validate(string document)
    {
        if (Is(document) && FindProblem(document) is { } problem)
        {
            throw new ModuleCallException(-Errno.Invalid, problem);
        }
    }

    private static string[] Split(string document) =>
        [.. document[Prefix.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).Distinct().Order(StringComparer.Ordinal)];

    private static string? FindProblem(string document)
    {
        if (document.Length > MaxNameLength)
        {
            return $"the list of PG fields is longer than {MaxNameLength} characters; name each field once";
        }

        var fields = Split(document);
        if (fields.Length == 0)
        {
            return "no field of the PG statistics was selected; name at least one, such as 'state'";
        }

        if (fields.Except(PgFieldNames.All).FirstOrDefault() is not { } unknown)
        {
            return null;
        }

        // In pg_stats, the counters are members of stat_sum.
        var last = unknown.Split('.')[^1];
        var nearest = PgFieldNames.All
            .Where(known => Math.Abs(known.Length - last.Length) <= MaxTypos && EditDistance.Between(known, last) <= MaxTypos)
            .MinBy(known => EditDistance.Between(known, last));
        var hint = nearest is null ? $"the fields are {string.Join(", ", PgFieldNames.All)}" : $"did you mean '{nearest}'?";
        return $"the PG statistics have no field '{ModuleText.OneLine(unknown)}'; {hint}";
    }
}
