using System.Globalization;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Configuration;

/// <summary>Validates an option's value and converts it to its normal form. The error messages match Ceph's.</summary>
public static class ConfigValue
{
    /// <summary>The error for an out-of-range debug level, which is reported with the errno ERANGE.</summary>
    public const string WrongLevel = "value must be in range [0, 99]";

    private const string Units = "KMGTPE";

    public static bool TryParse(ConfigOption option, string text, out string value, out string error)
    {
        value = text;
        error = option.Type switch
        {
            "int" or "uint" => Count(option, text, ref value),
            "size" => Size(option, text, ref value),
            "secs" => Duration(option, text, ref value),
            "millisecs" => Milliseconds(option, text, ref value),
            "addr" => IsAddress(text) ? "" : "value is not an address such as 10.0.0.1 or v2:10.0.0.1:3300/0",
            "addrvec" => IsAddress(text) || EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? _) ? ""
                : "value is not a list of addresses such as [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]",
            "float" => Real(option, text, ref value),
            "bool" => Truth(text, ref value),
            ConfigOption.DebugType => DebugLevel(text, ref value),
            "uuid" => Uuid(text, ref value),
            _ => option.Choices.Count == 0 || option.Choices.Contains(text) ? ""
                : $"'{text}' is not one of the permitted values: {string.Join(", ", option.Choices)}",
        };
        return error.Length == 0;
    }

    /// <summary>
    /// Returns the normal form of a value, ignoring the option's limits. Text that is invalid for the type is returned unchanged.
    /// </summary>
    public static string Normalize(ConfigOption option, string text) =>
        TryParse(option, text, out var value, out var error) || IsRangeError(error) ? value : text;

    /// <summary>As Ceph reads a boolean: <c>true</c> or <c>false</c> in any case, or an integer. Null for any other text.</summary>
    public static bool? ParseBoolean(string? text)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return number != 0;
        }

        return "true".Equals(text, StringComparison.OrdinalIgnoreCase) ? true
            : "false".Equals(text, StringComparison.OrdinalIgnoreCase) ? false
            : null;
    }

    /// <summary>
    /// Reads a duration more leniently than Ceph does. Besides <c>90</c> and <c>1h 30m</c>, it accepts a fraction (<c>0.5</c>,
    /// <c>1.5m</c>) and the unit <c>ms</c>. A number without a unit is in seconds. Anything above 95 years is read as 95 years.
    /// </summary>
    public static bool TryParseDuration(string text, out TimeSpan duration)
    {
        const double MaxSeconds = 3e9;
        duration = TimeSpan.Zero;
        var number = text.AsSpan().Trim();
        var unitLength = 0;
        while (unitLength < number.Length && char.IsAsciiLetter(number[^(unitLength + 1)]))
        {
            unitLength++;
        }

        var unit = number[^unitLength..].ToString();
        if (!double.TryParse(number[..^unitLength], NumberStyles.Float, CultureInfo.InvariantCulture, out var count))
        {
            return number.Length > 0 && Durations.TryParse(text, out duration, out _);
        }

        var unitTime = TimeSpan.FromMilliseconds(1);
        if (count < 0 || !double.IsFinite(count) || (unit != "ms" && !Durations.TryParse("1" + unit, out unitTime, out _)))
        {
            return false;
        }

        duration = TimeSpan.FromSeconds(Math.Min(count * unitTime.TotalSeconds, MaxSeconds));
        return true;
    }

    internal static bool IsRangeError(string error) => error.StartsWith("Value '", StringComparison.Ordinal);

    /// <summary>Replaces an error that names one of Ceph's internal functions with one that shows a valid value.</summary>
    internal static string Explain(ConfigOption option, string error) => option.Type switch
    {
        _ when IsRangeError(error) => error,
        "bool" => "the value must be a number, 'true' or 'false'",
        "float" => "the value must be a number",
        "int" => "the value must be a whole number such as 250 or 10K",
        "uint" => "the value must be a whole number from 0, such as 250 or 10K",
        "size" => "the value must be a size such as 4096 or 8G",
        "secs" => "the value must be a duration such as 90, 5m or 1h 30m",
        "millisecs" => "the value must be a whole number of milliseconds",
        "str" => $"the value must be one of {string.Join(", ", option.Choices)}",
        _ => error,
    };

    private static string Uuid(string text, ref string value)
    {
        var isValid = Guid.TryParse(text, out var uuid);
        value = isValid ? uuid.ToString() : text;
        return isValid ? "" : "invalid uuid";
    }

    // Parses an integer with an SI suffix, where K is 1000.
    private static string Count(ConfigOption option, string text, ref string value)
    {
        const string Parser = "strict_sistrtoll";
        if (text.Length == 0)
        {
            return Parser + ": value not specified";
        }

        var power = char.IsAsciiDigit(text[^1]) ? 0 : Units.IndexOf(text[^1], StringComparison.Ordinal) + 1;
        if (power == 0 && !char.IsAsciiDigit(text[^1]) && text[^1] != 'B')
        {
            return "strict_si_cast: unit prefix not recognized";
        }

        var digits = power > 0 ? text[..^1] : text;
        if (Integer(digits, out var number) is { Length: > 0 } error)
        {
            return error;
        }

        if (number < 0 && option.Type == "uint")
        {
            return Parser + ": value should not be negative";
        }

        for (; power > 0 && number is >= long.MinValue and <= long.MaxValue; power--)
        {
            number *= 1000;
        }

        return number is < long.MinValue or > long.MaxValue ? Parser + ": value out of range" : Keep(option, number, ref value);
    }

    // Parses a size with a binary suffix, where K is 1024.
    private static string Size(ConfigOption option, string text, ref string value)
    {
        const string Parser = "strict_iecstrtoll";
        if (text.Length == 0)
        {
            return Parser + ": value not specified";
        }

        var end = text[0] is '+' or '-' ? 1 : 0;
        while (end < text.Length && char.IsAsciiDigit(text[end]))
        {
            end++;
        }

        var unit = text[end..];
        unit = unit is [_, 'i', 'B'] ? unit[..2] : unit; // 20.2 accepts KiB.
        if (unit.Length > 2)
        {
            return Parser + ": illegal prefix (length > 2)";
        }

        var power = unit is "" or "B" ? 0 : Units.IndexOf(unit[0], StringComparison.Ordinal) + 1;
        if ((power == 0 && unit is not ("" or "B")) || (unit.Length == 2 && unit[1] is not ('i' or 'B')))
        {
            return Parser + ": unit prefix not recognized";
        }

        if (Integer(text[..end], out var number) is { Length: > 0 } error)
        {
            return error;
        }

        if (number < 0)
        {
            return Parser + ": value should not be negative";
        }

        for (; power > 0 && number <= long.MaxValue; power--)
        {
            number *= 1024;
        }

        return number > long.MaxValue ? Parser + ": value seems to be too large" : Keep(option, number, ref value);
    }

    private static string Integer(string text, out decimal number)
    {
        number = 0;
        var digits = text.AsSpan(text.Length > 0 && text[0] is '+' or '-' ? 1 : 0);
        if (digits.Length == 0 || digits.ContainsAnyExceptInRange('0', '9'))
        {
            return $"Expected option value to be integer, got '{text}'";
        }

        var fits = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole);
        number = whole;
        return fits ? "" : $"The option value '{text}' seems to be invalid";
    }

    private static string Duration(ConfigOption option, string text, ref string value) =>
        Durations.TryParse(text, out var duration, out var error)
            ? Keep(option, (long)duration.TotalSeconds, ref value)
            : error;

    // Ceph ignores whatever follows the digits, and so reads 5m as 5 ms. Only the suffix for which that is right is accepted here.
    private static string Milliseconds(ConfigOption option, string text, ref string value)
    {
        var digits = text.EndsWith("ms", StringComparison.Ordinal) ? text[..^2] : text;
        return long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? Keep(option, number, ref value)
            : $"Expected a whole number of milliseconds, got '{text}'";
    }

    private static bool IsAddress(string text) =>
        EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddress? _);

    private static string Real(ConfigOption option, string text, ref string value)
    {
        if (double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number))
        {
            value = number.ToString("F6", CultureInfo.InvariantCulture);
            return Judge(option, number, value);
        }

        return text.Length > 0 && char.IsAsciiDigit(text[0])
            ? $"strict_strtod: garbage at end of string. got: '{text}'"
            : $"strict_strtod: expected double, got: '{text}'";
    }

    private static string Truth(string text, ref string value)
    {
        var flag = ParseBoolean(text);
        value = flag == true ? "true" : "false";
        return flag is not null ? "" : $"Expected option value to be integer, got '{text}'";
    }

    private static string DebugLevel(string text, ref string value)
    {
        var levels = text.Split('/');

        // A single number sets both the log level and the memory level.
        value = levels is [_] or [_, ""] ? $"{levels[0].Trim()}/{levels[0].Trim()}" : text;
        return !int.TryParse(levels[0], NumberStyles.Integer, CultureInfo.InvariantCulture, out var first)
            ? "value must take the form N or N/M, where N and M are integers"
            : first is < 0 or > 99 || (levels.Length > 1 && int.TryParse(levels[1], out var second) && second is < 0 or > 99) ? WrongLevel
            : "";
    }

    private static string Keep(ConfigOption option, decimal number, ref string value)
    {
        value = number.ToString("F0", CultureInfo.InvariantCulture);
        return Judge(option, (double)number, value);
    }

    private static string Judge(ConfigOption option, double number, string shown) =>
        number < (double?)option.Minimum ? $"Value '{shown}' is below minimum {Bound(option, option.Minimum)}"
        : number > (double?)option.Maximum ? $"Value '{shown}' exceeds maximum {Bound(option, option.Maximum)}"
        : "";

    private static string Bound(ConfigOption option, decimal? bound) =>
        bound?.ToString(option.Type == "float" ? "F6" : "G", CultureInfo.InvariantCulture) ?? "";
}
