using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk;

/// <summary>
/// Rows that a command returns. The manager prints them as aligned text, JSON, YAML or XML, and the console can show them as a page:
/// <c>ResultTable.Of(pools).Text("name", pool => pool.Name).Bytes("stored", pool => pool.Stored)</c>.
/// </summary>
public abstract class ResultTable
{
    private protected ResultTable()
    {
    }

    /// <summary>Whether its JSON is more than its rows, because the manager adds totals and rounds.</summary>
    internal abstract bool NeedsRendering { get; }

    /// <summary>Starts a table that has no columns yet.</summary>
    /// <typeparam name="TRow">The type of a row.</typeparam>
    /// <param name="rows">The rows, in the order in which they are printed.</param>
    /// <returns>The table, to which its methods add columns.</returns>
    public static ResultTable<TRow> Of<TRow>(IEnumerable<TRow> rows) => new([.. rows]);

    /// <summary>The <c>table</c> member of a command's result.</summary>
    internal abstract JsonObject ToJson();

    /// <summary>One object for each row of a <c>table</c> member, as <c>-f json</c> prints it.</summary>
    internal static JsonArray ToObjects(JsonNode table)
    {
        var keys = table["columns"]!.AsArray().Select(static column => (string)column!["key"]!).ToList();
        return [.. table["rows"]!.AsArray().Select(
            row => new JsonObject(keys.Select((key, index) => KeyValuePair.Create(key, row![index]?.DeepClone()))))];
    }
}
