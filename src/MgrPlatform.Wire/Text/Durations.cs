using System.Globalization;

namespace MgrPlatform.Wire.Text;

/// <summary>Durations as operators write them: <c>90</c>, <c>10m</c>, <c>1h</c>, <c>1d 12h</c>.</summary>
public static class Durations
{
    private const long MaxSeconds = 100L * 365 * 24 * 3600;

    /// <param name="error">Ceph's error message for invalid text.</param>
    public static bool TryParse(string text, out TimeSpan duration, out string error)
    {
        duration = TimeSpan.Zero;
        error = "";
        decimal total = 0;
        for (var rest = text.AsSpan().TrimStart(' '); rest.Length > 0; rest = rest.TrimStart(' '))
        {
            var digits = rest.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? rest[..end] : rest;
            if (digits.Length == 0)
            {
                error = "expected digit";
                return false;
            }

            if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                error = $"The option value '{digits}' seems to be invalid";
                return false;
            }

            rest = rest[digits.Length..].TrimStart(' ');
            var letters = 0;
            while (letters < rest.Length && char.IsAsciiLetter(rest[letters]))
            {
                letters++;
            }

            var unit = rest[..letters].ToString();
            rest = rest[letters..];
            if (Seconds(unit) is not { } seconds)
            {
                error = $"unrecogized unit '{unit}'";
                return false;
            }

            if (letters == 0 && rest.Length > 0)
            {
                error = $"unexpected trailing '{rest}'";
                return false;
            }

            total += (decimal)number * seconds;
            if (total > MaxSeconds)
            {
                error = "too long";
                return false;
            }
        }

        duration = TimeSpan.FromSeconds((double)total);
        return true;
    }

    /// <summary>Formats a duration in one unit, rounded down, such as <c>59m</c> or <c>2h</c>.</summary>
    public static string Short(TimeSpan duration) => duration switch
    {
        { TotalDays: >= 14 } => Number(duration.TotalDays / 7) + "w",
        { TotalDays: >= 2 } => Number(duration.TotalDays) + "d",
        { TotalHours: >= 2 } => Number(duration.TotalHours) + "h",
        { TotalMinutes: >= 2 } => Number(duration.TotalMinutes) + "m",
        _ => Number(duration.TotalSeconds) + "s",
    };

    private static string Number(double value) => ((long)value).ToString(CultureInfo.InvariantCulture);

    private static long? Seconds(string unit) => unit switch
    {
        "" or "s" or "sec" or "second" or "seconds" => 1,
        "m" or "min" or "minute" or "minutes" => 60,
        "h" or "hr" or "hour" or "hours" => 3600,
        "d" or "day" or "days" => 24 * 3600,
        "w" or "wk" or "week" or "weeks" => 7 * 24 * 3600,
        "mo" or "month" or "months" => 30 * 24 * 3600,
        "y" or "yr" or "year" or "years" => 365 * 24 * 3600,
        _ => null,
    };
}
