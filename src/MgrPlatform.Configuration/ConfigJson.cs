using System.Globalization;
using System.Text.Json.Nodes;

namespace MgrPlatform.Configuration;

/// <summary>Converts a valid value to JSON, with the types that Ceph uses.</summary>
public static class ConfigJson
{
    /// <summary>As in <c>config diff</c> and <c>config help</c>, where sizes and durations are strings.</summary>
    public static JsonNode AsInCommands(string? type, string value) =>
        type is "size" or "secs" or "millisecs" ? JsonValue.Create(value) : AsForModules(type, value);

    /// <summary>As <c>get_ceph_option</c> returns it, where a size is an integer and a duration is a float.</summary>
    public static JsonNode AsForModules(string? type, string value) => type switch
    {
        "bool" when ConfigValue.ParseBoolean(value) is { } flag => JsonValue.Create(flag),
        "int" or "uint" or "size" when long.TryParse(value, CultureInfo.InvariantCulture, out var whole) => JsonValue.Create(whole),
        "int" or "uint" when ulong.TryParse(value, CultureInfo.InvariantCulture, out var large) => JsonValue.Create(large),
        "int" or "uint" or "float" or "secs" or "millisecs"
            when double.TryParse(value, CultureInfo.InvariantCulture, out var real) && double.IsFinite(real) => Real(real),
        _ => JsonValue.Create(value),
    };

    // Python must parse the value as a float, so an integral value keeps its decimal point.
    private static JsonNode Real(double number)
    {
        var isWhole = number == Math.Floor(number) && Math.Abs(number) < 1e15;
        return JsonNode.Parse(number.ToString(isWhole ? "F1" : "R", CultureInfo.InvariantCulture))!;
    }
}
