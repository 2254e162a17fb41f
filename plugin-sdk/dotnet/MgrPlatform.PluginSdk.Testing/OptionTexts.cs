using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>Option values as operators write them, such as <c>5m</c> and <c>10GiB</c>, which the manager converts for a module.</summary>
internal static partial class OptionTexts
{
    /// <summary>The <c>normalized</c> member of the runner protocol.</summary>
    public static JsonObject Normalize(IEnumerable<KeyValuePair<string, string>> options) =>
        new(options.Select(static option => KeyValuePair.Create(option.Key, (JsonNode?)Forms(option.Value))));

    /// <summary>Reads <c>90</c>, <c>5m</c> or <c>1h 30m</c>.</summary>
    public static double? Seconds(string text)
    {
        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var plain))
        {
            return double.IsFinite(plain) ? plain : null;
        }

        var match = Duration().Match(text);
        return match.Success
            ? match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures)
                .Sum(static part => Number(part.First.Value) * UnitSeconds(part.Second.Value))
            : null;
    }

    /// <returns>Why the manager would refuse the value, or null.</returns>
    public static string? FindProblem(JsonNode declaration, string text)
    {
        var type = (string)declaration["type"]!;
        var plain = (string?)Forms(text)[type] ?? text;
        var expected = type switch
        {
            "int" => typeof(long),
            "uint" or "size" or "secs" or "millisecs" => typeof(ulong),
            "float" => typeof(double),
            "bool" => typeof(bool),
            "uuid" => typeof(Guid),
            _ => typeof(string),
        };
        if (!ValueConversion.TryConvert(plain, expected, out var value))
        {
            return $"is not a valid {type}";
        }

        var allowed = declaration["enum_allowed"]!.AsArray().Select(static word => (string)word!).ToList();
        var isNumber = value is long or ulong or double;
        return allowed.Count > 0 && !allowed.Contains(plain) ? $"is not one of {string.Join(", ", allowed)}"
            : isNumber && declaration["min"] is { } min && Number(plain) < Number(min.ToJsonString()) ? $"is below the minimum {min}"
            : isNumber && declaration["max"] is { } max && Number(plain) > Number(max.ToJsonString()) ? $"is above the maximum {max}"
            : null;
    }

    private static JsonObject Forms(string text)
    {
        var forms = new JsonObject();
        if (Duration().IsMatch(text) && Seconds(text) is { } seconds)
        {
            forms["secs"] = Text(Math.Floor(seconds));
            forms["millisecs"] = Text(Math.Floor(seconds * 1000));
        }

        if (Size().Match(text) is { Success: true } size)
        {
            var power = "KMGTPE".IndexOf(size.Groups["unit"].Value, StringComparison.Ordinal) + 1;
            var number = Number(size.Groups["number"].Value);
            forms["size"] = Text(number * Math.Pow(1024, power));
            if (size.Groups["rest"].Length == 0)
            {
                forms["int"] = Text(number * Math.Pow(1000, power));
                forms["uint"] = Text(number * Math.Pow(1000, power));
            }
        }

        return forms;
    }

    private static double UnitSeconds(string unit) => unit switch
    {
        "ms" => 0.001,
        ['m', ..] => 60,
        ['h', ..] => 3600,
        ['d', ..] => 86400,
        ['w', ..] => 604800,
        _ => 1,
    };

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static string Text(double whole) => whole.ToString("F0", CultureInfo.InvariantCulture);

    [GeneratedRegex(
        @"^ *(?:(?<number>[0-9]+(?:\.[0-9]+)?) *(?<unit>ms|s|sec|seconds?|m|min|minutes?|h|hr|hours?|d|days?|w|wk|weeks?) *)+$")]
    private static partial Regex Duration();

    [GeneratedRegex("^(?<number>[0-9]+)(?<unit>[KMGTPE])(?<rest>i?B?)$")]
    private static partial Regex Size();
}
