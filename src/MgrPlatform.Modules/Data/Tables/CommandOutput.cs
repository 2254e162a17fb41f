using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>The output of the host's own commands.</summary>
internal static class CommandOutput
{
    private const int MinWrappedWidth = 24;

    /// <summary>A table, or a list of objects when a format is requested.</summary>
    public static CommandResult Rows(CommandRequest request, string[] columns, IEnumerable<string[]> rows) => WantsJson(request)
        ? Json(
            new JsonArray([.. rows.Select(row => new JsonObject(
                columns.Zip(row, static (column, cell) => KeyValuePair.Create(column, (JsonNode?)cell))))]),
            request.Format)
        : CommandResult.Success(Table([
            [.. columns.Select(static column => column.ToUpperInvariant())],
            .. rows.Select(static row => Array.ConvertAll(row, static cell => cell.Length > 0 ? ModuleText.Printable(cell) : "-")),
        ]));

    public static bool WantsJson(CommandRequest request) =>
        request.Format.StartsWith("json", StringComparison.Ordinal) || request.Format == "yaml";

    public static CommandResult Json(JsonNode json, string format) => Json(writer => json.WriteTo(writer), format);

    /// <summary>As in Ceph, only the compact format <c>json</c> has no final newline.</summary>
    public static CommandResult Json(Action<Utf8JsonWriter> write, string format) =>
        new(0, JsonBytes.Write(write, isPretty: format == "json-pretty", endsLine: format != "json"), "");

    /// <summary>A table whose last column is free text. For a terminal, that text is wrapped.</summary>
    /// <param name="optional">The titles of the columns that are left out, in this order, while the terminal is too narrow.</param>
    public static CommandResult FittedTable(CommandRequest request, List<string[]> rows, IEnumerable<string> optional)
    {
        if (ClientTerminal.Of(request.Command) is not { } terminal)
        {
            return CommandResult.Success(Table(rows));
        }

        var shown = Enumerable.Range(0, rows[0].Length - 1).ToList();
        int Room() => terminal.Columns - shown.Sum(column => rows.Max(row => row[column].Length) + 2);
        var needed = Math.Min(MinWrappedWidth, rows.Max(static row => row[^1].Length));
        var note = "";
        foreach (var title in optional.TakeWhile(_ => Room() < needed))
        {
            shown.Remove(Array.IndexOf(rows[0], title));
            note = "Some columns do not fit. A wider terminal or '-f yaml' shows them.";
        }

        var width = Math.Max(needed, Room());
        IEnumerable<string[]> Wrap(string[] row) => WordWrap.Lines("", row[^1], indent: 0, width)
            .DefaultIfEmpty("")
            .Select((text, line) => shown.Select(column => line == 0 ? row[column] : "").Append(text).ToArray());
        return CommandResult.Success(Table([.. rows.SelectMany(Wrap)]), note);
    }

    public static string Table(List<string[]> rows)
    {
        var widths = Enumerable.Range(0, rows[0].Length).Select(column => rows.Max(row => row[column].Length)).ToArray();
        return string.Concat(
            rows.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd() + '\n'));
    }
}
