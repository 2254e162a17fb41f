using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk;

/// <summary>A <see cref="ResultTable"/> to which columns can be added. A number that is not finite becomes an empty cell.</summary>
/// <typeparam name="TRow">The type of a row.</typeparam>
public sealed class ResultTable<TRow> : ResultTable
{
    private readonly TRow[] _rows;
    private readonly List<Column> _columns = [];
    private string? _title;

    internal ResultTable(TRow[] rows) => _rows = rows;

    internal override bool NeedsRendering => _columns.Exists(static column => column.HasTotal || column.Decimals is not null);

    /// <summary>Adds a column of text.</summary>
    /// <param name="key">The column's name in JSON, YAML and XML.</param>
    /// <param name="value">Returns a row's value, or null for an empty cell.</param>
    /// <param name="title">The heading in plain text. The default is the key in uppercase.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> Text(string key, Func<TRow, string?> value, string? title = null) =>
        Add(key, title, "text", row => JsonValue.Create(value(row)));

    /// <summary>Adds a column of numbers.</summary>
    /// <param name="key">The column's name in JSON, YAML and XML.</param>
    /// <param name="value">Returns a row's value, or null for an empty cell.</param>
    /// <param name="title">The heading in plain text. The default is the key in uppercase.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> Number(string key, Func<TRow, double?> value, string? title = null) =>
        Add(key, title, "number", row => Cell(value(row)));

    /// <summary>Adds a column of sizes in bytes, which plain text shows with a unit such as GiB.</summary>
    /// <param name="key">The column's name in JSON, YAML and XML.</param>
    /// <param name="value">Returns a row's value, or null for an empty cell.</param>
    /// <param name="title">The heading in plain text. The default is the key in uppercase.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> Bytes(string key, Func<TRow, double?> value, string? title = null) =>
        Add(key, title, "bytes", row => Cell(value(row)));

    /// <summary>Adds a column of fractions, which plain text shows as percentages: 0.5 is 50%.</summary>
    /// <param name="key">The column's name in JSON, YAML and XML.</param>
    /// <param name="value">Returns a row's value, or null for an empty cell.</param>
    /// <param name="title">The heading in plain text. The default is the key in uppercase.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> Percent(string key, Func<TRow, double?> value, string? title = null) =>
        Add(key, title, "percent", row => Cell(value(row)));

    /// <summary>Adds a column of durations, which are seconds in JSON.</summary>
    /// <param name="key">The column's name in JSON, YAML and XML.</param>
    /// <param name="value">Returns a row's value, or null for an empty cell.</param>
    /// <param name="title">The heading in plain text. The default is the key in uppercase.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> Duration(string key, Func<TRow, TimeSpan?> value, string? title = null) =>
        Add(key, title, "duration", row => Cell(value(row)?.TotalSeconds));

    /// <summary>Adds a column of times, which are seconds since 1970 in JSON.</summary>
    /// <param name="key">The column's name in JSON, YAML and XML.</param>
    /// <param name="value">Returns a row's value, or null for an empty cell.</param>
    /// <param name="title">The heading in plain text. The default is the key in uppercase.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> Time(string key, Func<TRow, DateTimeOffset?> value, string? title = null) =>
        Add(key, title, "time", row => Cell(value(row)?.ToUnixTimeMilliseconds() / 1000.0));

    /// <summary>Sets the line above the table.</summary>
    /// <param name="title">The title.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> WithTitle(string title)
    {
        _title = title;
        return this;
    }

    /// <summary>Rounds a column of numbers or percentages to a fixed number of digits.</summary>
    /// <param name="key">A column that was added before.</param>
    /// <param name="decimals">The number of digits after the point, from 0 to 9.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> WithDecimals(string key, int decimals)
    {
        Find(key).Decimals = decimals;
        return this;
    }

    /// <summary>Ends the table with the sums of these columns.</summary>
    /// <param name="keys">Columns that were added before.</param>
    /// <returns>This table.</returns>
    public ResultTable<TRow> WithTotal(params string[] keys)
    {
        Array.ForEach(keys, key => Find(key).HasTotal = true);
        return this;
    }

    internal override JsonObject ToJson()
    {
        if (_columns.Count == 0)
        {
            throw new InvalidOperationException("the table has no columns; add one with Text, Number, Bytes, Percent, Duration or Time");
        }

        var rows = new JsonArray();
        for (var index = 0; index < _rows.Length; index++)
        {
            rows.Add(new JsonArray([.. _columns.Select(column => column.Cells[index]?.DeepClone())]));
        }

        var table = new JsonObject { ["columns"] = new JsonArray([.. _columns.Select(static column => column.ToJson())]), ["rows"] = rows };
        if (_title is not null)
        {
            table["title"] = _title;
        }

        return table;
    }

    private Column Find(string key) => _columns.Find(column => column.Key == key)
        ?? throw new ArgumentException($"the table has no column '{key}'; add the column first", nameof(key));

    // As a double, a petabyte would be written with an exponent.
    private static JsonValue? Cell(double? value) => value switch
    {
        { } whole when double.IsInteger(whole) && Math.Abs(whole) < 9e18 => JsonValue.Create((long)whole),
        { } number when double.IsFinite(number) => JsonValue.Create(number),
        _ => null,
    };

    private ResultTable<TRow> Add(string key, string? title, string kind, Func<TRow, JsonValue?> cell)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        if (_columns.Exists(column => column.Key == key))
        {
            throw new ArgumentException($"the table already has a column '{key}'", nameof(key));
        }

        _columns.Add(new Column(key, title ?? key.ToUpperInvariant(), kind, [.. _rows.Select(cell)]));
        return this;
    }

    private sealed record Column(string Key, string Title, string Kind, JsonValue?[] Cells)
    {
        public int? Decimals { get; set; }

        public bool HasTotal { get; set; }

        public JsonObject ToJson()
        {
            var json = new JsonObject { ["key"] = Key, ["title"] = Title, ["kind"] = Kind };
            if (Decimals is { } decimals)
            {
                json["decimals"] = decimals;
            }

            if (HasTotal)
            {
                json["total"] = true;
            }

            return json;
        }
    }
}
