using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;

namespace MgrPlatform.Modules.Data.Options;

/// <summary>Gives a module option's text to <see cref="ConfigValue"/>, and types the result.</summary>
internal static class OptionText
{
    /// <returns>The value, or null when the text is none of that type.</returns>
    internal static OptionValue? Read(string type, string text) => type switch
    {
        "str" => new OptionValue(text, text),
        "bool" => Normalize(type, text) is { } word ? new OptionValue(word, word == "true") : null,
        "int" => long.TryParse(Normalize(type, text), CultureInfo.InvariantCulture, out var number) ? Whole(number) : null,
        "uint" or "size" or "secs" => Natural(Normalize(type, text) ?? text), // A module may use all 64 bits; Ceph stops at 63.
        "millisecs" => ReadMilliseconds(text),
        "float" => Normalize(type, text) is not null ? Real(text) : null,
        "addr" or "addrvec" => text == "-" || Normalize(type, text) is not null ? new OptionValue(text, text) : null,
        "uuid" => Guid.TryParse(Normalize(type, text), out var id) ? new OptionValue(id.ToString("D"), id.ToString("D")) : null,
        _ => null,
    };

    /// <summary>What a type takes, for errors.</summary>
    internal static string Describe(string type) => type switch
    {
        "str" => "text",
        "bool" => "true or false",
        "int" => "a whole number such as -5 or 10K (K is 1000)",
        "uint" => "a whole number from 0 up such as 5 or 10K (K is 1000)",
        "size" => "a size in bytes such as 4096, 4K or 1G (K is 1024)",
        "secs" => "seconds, or a time such as 5m or 1h 30m",
        "millisecs" => "milliseconds, or a time such as 500ms or 5m",
        "float" => "a number",
        "addr" => "an address such as 10.0.0.1:6800",
        "addrvec" => "an address, or several as [v2:10.0.0.1:3300,v1:10.0.0.1:6789]",
        "uuid" => "a UUID",
        _ => type,
    };

    private static string? Normalize(string type, string text) =>
        ConfigValue.TryParse(new ConfigOption("", type, "advanced", true, "", []), text, out var normal, out _) ? normal : null;

    /// <summary>Ceph ignores the unit of these values. Here it applies: <c>5m</c> is 300000, and <c>2s 5ms</c> is 2005.</summary>
    private static OptionValue? ReadMilliseconds(string text)
    {
        var bare = text.Trim();
        bare = bare.EndsWith("ms", StringComparison.Ordinal) ? bare[..^2].TrimEnd() : bare;
        var unitsEnd = bare.AsSpan().LastIndexOfAnyInRange('a', 'z') + 1;
        if (unitsEnd == 0)
        {
            var whole = bare.Split('.') is [var digits, var fraction] && fraction.All(char.IsAsciiDigit) ? digits : bare;
            return Natural(Normalize("millisecs", whole)); // As in Ceph, a fraction is dropped.
        }

        var rest = bare[unitsEnd..].TrimStart();
        return long.TryParse(Normalize("secs", bare[..unitsEnd]), CultureInfo.InvariantCulture, out var seconds)
            && uint.TryParse(rest.Length > 0 ? rest : "0", NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            ? Whole((seconds * 1000) + milliseconds)
            : null;
    }

    // The normalized text has only six decimals, so the original is parsed.
    private static OptionValue? Real(string text) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
        ? new OptionValue(value.ToString("R", CultureInfo.InvariantCulture), NumberText.FloatNode(value))
        : null;

    private static OptionValue Whole(long value) => new(value.ToString(CultureInfo.InvariantCulture), NumberText.IntNode(value));

    private static OptionValue? Natural(string? digits)
    {
        if (!ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
        {
            return null;
        }

        return value <= long.MaxValue ? Whole((long)value) : new OptionValue(value.ToString(CultureInfo.InvariantCulture), value);
    }
}
