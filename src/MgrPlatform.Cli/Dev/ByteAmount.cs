using System.Globalization;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Cli.Dev;

/// <summary>Sizes and speeds as they are typed at the prompt: <c>200M</c>, <c>1.5TiB</c>, <c>1G/s</c>. Units are powers of 1024.</summary>
internal static class ByteAmount
{
    private const string Units = "KMGTP";
    private const string Instant = "instant";
    private const double MaxBytes = 1L << 60;

    /// <returns>Null if the text is not a size.</returns>
    public static double? ParseSize(string text)
    {
        var number = Without(Without(text.ToUpperInvariant(), "B"), "I");
        var power = number.Length > 0 ? Units.IndexOf(number[^1], StringComparison.Ordinal) + 1 : 0;
        return ParseNumber(power > 0 ? number[..^1] : number) * Math.Pow(1024, power) is <= MaxBytes and var bytes ? bytes : null;
    }

    /// <returns>Null unless the text is a decimal number without a sign.</returns>
    public static double? ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number)
            ? number
            : null;

    /// <exception cref="CommandLineException">The text is not a speed.</exception>
    public static double ParseSpeed(string text, string work = "backfill") => text == Instant
        ? double.PositiveInfinity
        : ParseSize(Without(text, "/s"))
            ?? throw new CommandLineException($"'{text}' is not a {work} speed; use bytes per second such as 200M, or 0, or {Instant}");

    public static string DescribeSpeed(double speed, string work = "backfill") => speed switch
    {
        0 => $"{work} is paused",
        double.PositiveInfinity => $"{work} is {Instant}",
        _ => $"{work} runs at {Sizes.Bytes(speed)}/s per OSD",
    };

    private static string Without(string text, string suffix) =>
        text.EndsWith(suffix, StringComparison.Ordinal) ? text[..^suffix.Length] : text;
}
