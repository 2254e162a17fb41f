using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk;

/// <summary>
/// Several tables in one reply of a command or a route: <c>new ResultTables().Add("ranks", ranks).Add("pools", pools)</c>.
/// </summary>
public sealed class ResultTables
{
    private readonly List<Entry> _entries = [];

    internal bool NeedsRendering => _entries.Exists(static entry => entry.Table.NeedsRendering);

    /// <summary>Adds a table below the others.</summary>
    /// <param name="key">The table's name in JSON, YAML and XML, and its title if it has none.</param>
    /// <param name="table">The table.</param>
    /// <returns>These tables.</returns>
    public ResultTables Add(string key, ResultTable table)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(table);
        if (_entries.Exists(entry => entry.Key == key))
        {
            throw new ArgumentException($"there is already a table '{key}'", nameof(key));
        }

        _entries.Add(new Entry(key, table));
        return this;
    }

    /// <summary>The <c>tables</c> member of a handler's result.</summary>
    internal JsonArray ToJson()
    {
        var list = new JsonArray();
        foreach (var (key, table) in _entries)
        {
            var json = table.ToJson();
            json["key"] = key;
            list.Add((JsonNode)json);
        }

        return list;
    }

    /// <summary>The rows of each table, by its key.</summary>
    internal JsonObject ToObjects() =>
        new(_entries.Select(static entry => KeyValuePair.Create(entry.Key, (JsonNode?)ResultTable.ToObjects(entry.Table.ToJson()))));

    private sealed record Entry(string Key, ResultTable Table);
}
