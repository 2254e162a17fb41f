using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Tables;

/// <summary>Prints a table's cells. The same value gives the same text, whichever language has serialized it.</summary>
internal static class CellText
{
    private const double MaxExactInteger = 9007199254740992;
    private const double MaxFixed = 1e21;
    private const double LastUnixTime = 253402300799;

    private static readonly string[] ByteUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
    private static readonly (string Name, long Seconds)[] TimeUnits = [("d", 86400), ("h", 3600), ("m", 60), ("s", 1)];

    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <summary>For a person. Text in a numeric column, such as "n/a", is printed as it is.</summary>
    public static string Plain(JsonElement cell, ResultColumn column) => cell.ValueKind switch
    {
        JsonValueKind.Null => "-",
        JsonValueKind.String => ModuleText.OneLine(cell.GetString()!),
        JsonValueKind.Number when cell.TryGetDouble(out var value) && double.IsFinite(value) => column.Kind switch
        {
            CellKind.Number when column.Decimals is { } decimals => Fixed(cell, factor: 1, decimals),
            CellKind.Percent when column.Decimals is { } decimals => Fixed(cell, factor: 100, decimals) + "%",
            CellKind.Number when !double.IsInteger(value) => Rounded(value),
            CellKind.Bytes => Bytes(value),
            CellKind.Percent => (value * 100).ToString("0.0", Invariant) + "%",
            CellKind.Duration when Math.Abs(value) < MaxExactInteger => Duration(value),
            CellKind.Time when value is >= 0 and <= LastUnixTime => Time(DateTimeOffset.FromUnixTimeSeconds((long)value)),
            _ => Number(cell),
        },
        _ => ModuleText.OneLine(JsonBytes.Text(writer => Write(writer, cell))),
    };

    /// <summary>Writes the raw value, for the structured formats.</summary>
    public static void Write(Utf8JsonWriter writer, JsonElement cell)
    {
        if (cell.ValueKind == JsonValueKind.Number)
        {
            JsonElement.Parse(Number(cell)).WriteTo(writer); // A raw value would not be indented.
        }
        else
        {
            cell.WriteTo(writer);
        }
    }

    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", Invariant);

    /// <summary>The two largest units, such as <c>1h 30m</c>; below a minute also fractions of a second.</summary>
    public static string Duration(double seconds)
    {
        if (seconds < 0)
        {
            return "-" + Duration(-seconds);
        }

        if (seconds is > 0 and < 0.9995)
        {
            return (seconds * 1000).ToString(seconds < 0.01 ? "0.###" : "0", Invariant) + "ms";
        }

        if (seconds < 59.95)
        {
            return seconds.ToString("0.#", Invariant) + "s";
        }

        var whole = (long)Math.Round(seconds);
        var largest = Array.FindIndex(TimeUnits, unit => whole >= unit.Seconds);
        var (major, minor) = (TimeUnits[largest], TimeUnits[largest + 1]);
        var rest = whole % major.Seconds / minor.Seconds;
        return $"{whole / major.Seconds}{major.Name}" + (rest > 0 ? $" {rest}{minor.Name}" : "");
    }

    // Python writes 1.0 and 1e-07 where JavaScript writes 1 and 1e-7.
    private static string Number(JsonElement cell)
    {
        if (cell.TryGetInt64(out var signed))
        {
            return signed.ToString(Invariant);
        }

        if (cell.TryGetUInt64(out _) || !cell.TryGetDouble(out var value) || !double.IsFinite(value))
        {
            return cell.GetRawText();
        }

        if (double.IsInteger(value) && Math.Abs(value) <= MaxExactInteger)
        {
            return ((long)value).ToString(Invariant);
        }

        // YAML 1.1 reads an exponent as part of a number only after a decimal point.
        var text = value.ToString("R", Invariant);
        return text.Contains('.', StringComparison.Ordinal) ? text : text.Replace("E", ".0E", StringComparison.Ordinal);
    }

    private static string Fixed(JsonElement cell, int factor, int decimals) => Math.Abs(cell.GetDouble()) < MaxFixed
        ? (cell.GetDecimal() * factor).ToString($"F{decimals}", Invariant)
        : (cell.GetDouble() * factor).ToString("R", Invariant);

    private static string Rounded(double value) => value.ToString(Math.Abs(value) < 0.01 ? "G3" : "0.###", Invariant);

    public static string Bytes(double bytes)
    {
        var unit = 0;
        while (Math.Abs(bytes) >= 1023.95 && unit < ByteUnits.Length - 1)
        {
            bytes /= 1024;
            unit++;
        }

        return $"{bytes.ToString(unit == 0 ? "0.#" : "0.0", Invariant)} {ByteUnits[unit]}";
    }
}
