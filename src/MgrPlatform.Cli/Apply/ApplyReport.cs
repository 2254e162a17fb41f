using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Apply;

/// <summary>The changes and the problems of one pass.</summary>
/// <param name="progress">Gets each change at once, so that an interrupted command has shown what it did.</param>
internal sealed class ApplyReport(TextWriter progress)
{
    /// <summary>With YAML aliases, a small file can repeat a mistake millions of times.</summary>
    public const int MaxProblems = 100;

    private readonly List<(string Module, string Text, IReadOnlyList<string> Notes)> _changes = [];

    public List<ApplyException> Problems { get; } = [];

    /// <summary>These do not fail the command.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>The number of changes.</summary>
    public int Count => _changes.Count;

    public bool HasChanged(string module) => _changes.Exists(change => change.Module == module);

    public void Add(string module, string text, IReadOnlyList<string> notes)
    {
        _changes.Add((module, text, notes));
        foreach (var line in notes.Select(static note => $"  {note}").Prepend($"{module}: {text}"))
        {
            progress.WriteLine(ControlCharacters.Replace(line));
        }
    }

    public string Summarize(bool isDryRun)
    {
        if (isDryRun && Problems.Count > 0)
        {
            return "Dry run: the file cannot be applied";
        }

        var count = _changes.Count == 1 ? "1 change" : $"{_changes.Count} changes";
        return isDryRun ? $"Dry run: {count} to make" : $"{count} made";
    }

    public JsonObject ToJson(bool isDryRun) => new()
    {
        ["changed"] = _changes.Count > 0,
        ["dry_run"] = isDryRun,
        ["changes"] = new JsonArray([.. _changes.Select(static change => new JsonObject
        {
            ["module"] = change.Module,
            ["change"] = change.Text,
            ["notes"] = new JsonArray([.. change.Notes.Select(static note => (JsonNode)note)]),
        })]),
        ["errors"] = new JsonArray([.. Problems.Select(static problem => new JsonObject
        {
            ["line"] = problem.Line > 0 ? problem.Line : null,
            ["message"] = problem.Message,
        })]),
    };
}
