using System.Globalization;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins;

/// <summary>Sizes as operators write them. As in Ceph, all units are powers of 1024.</summary>
internal static class ByteSize
{
    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    /// <exception cref="CommandException">The text is not a size.</exception>
    public static long? Parse(string? text)
    {
        if (text is null)
        {
            return null;
        }

        var digits = text.TakeWhile(static letter => char.IsAsciiDigit(letter) || letter == '.').Count();
        var suffix = text[digits..].Trim();
        var power = Array.FindIndex(Units, unit => IsSpellingOf(unit, suffix));
        if (power < 0 || !double.TryParse(text.AsSpan(0, digits), CultureInfo.InvariantCulture, out var number))
        {
            throw new CommandException(ErrorCode.Invalid, $"'{text}' is not a size; use a number of bytes, or a unit as in 500G or 1.5T");
        }

        return long.CreateSaturating(number * Math.Pow(1024, power));
    }

    public static string Format(long? bytes)
    {
        if (bytes is not { } known)
        {
            return "unknown";
        }

        var power = (int)long.Log2(Math.Abs(known)) / 10;
        var number = known / Math.Pow(1024, power);
        var format = Units[power] switch { "B" => "0", "PiB" => "0.00", _ => "0.0" };
        return $"{number.ToString(format, CultureInfo.InvariantCulture)} {Units[power]}";
    }

    private static bool IsSpellingOf(string unit, string suffix) =>
        unit.StartsWith(suffix, StringComparison.OrdinalIgnoreCase) || suffix.Equals($"{unit[0]}B", StringComparison.OrdinalIgnoreCase);
}
