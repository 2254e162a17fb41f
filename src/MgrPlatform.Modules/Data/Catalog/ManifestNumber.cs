using System.Globalization;
using System.Text.Json;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Reads the numbers in a manifest.</summary>
internal static class ManifestNumber
{
    /// <summary>As in JSON Schema, <c>60.0</c> is a whole number.</summary>
    /// <returns>Null for any other value, and for one outside the range.</returns>
    public static int? FindWhole(JsonElement value, int minimum, int maximum) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out var number)
            && double.IsInteger(number) && number >= minimum && number <= maximum
            ? (int)number
            : null;

    /// <summary>The end of the error message for a number that is written as a string; empty for any other value.</summary>
    public static string Advice(JsonElement value) =>
        value.ValueKind == JsonValueKind.String && decimal.TryParse(value.GetString(), CultureInfo.InvariantCulture, out _)
            ? "; remove the quotes"
            : "";
}
