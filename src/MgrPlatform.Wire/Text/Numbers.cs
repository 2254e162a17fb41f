using System.Globalization;

namespace MgrPlatform.Wire.Text;

/// <summary>Formats floating-point numbers as Ceph's C++ code does.</summary>
public static class Numbers
{
    private const int Digits = 6;

    private static ReadOnlySpan<double> PowersOfTen => [1, 10, 100, 1_000, 10_000, 100_000];

    /// <summary>Formats up to six significant digits without trailing zeros: <c>2.06155</c>, <c>27.5</c>, <c>1e-05</c>.</summary>
    public static string SixDigits(double value)
    {
        if (value == 0 || !double.IsFinite(value))
        {
            return value switch
            {
                double.NaN => "nan",
                double.PositiveInfinity => "inf",
                double.NegativeInfinity => "-inf",
                _ => "0",
            };
        }

        var scientific = value.ToString($"E{Digits - 1}", CultureInfo.InvariantCulture);
        var at = scientific.IndexOf('E', StringComparison.Ordinal);
        var exponent = int.Parse(scientific.AsSpan(at + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        if (exponent is < -4 or >= Digits)
        {
            var sign = exponent < 0 ? '-' : '+';
            return string.Create(CultureInfo.InvariantCulture, $"{Trim(scientific[..at])}e{sign}{Math.Abs(exponent):D2}");
        }

        return Trim(value.ToString($"F{Digits - 1 - exponent}", CultureInfo.InvariantCulture));
    }

    /// <summary>
    /// Formats a value with two decimals for the OSD tables. A value too small to print is <c>0</c>, and a negative one is
    /// <c>-</c>.
    /// </summary>
    public static string TwoDecimals(double value) => value switch
    {
        < -0.01 => "-",
        < 0.001 => "0",
        _ => Fixed(value, 2),
    };

    /// <summary>Formats a CRUSH weight with five decimals for the OSD tables.</summary>
    public static string Weight(double value) => value switch
    {
        < -0.01 => "-",
        < 0.000001 => "0",
        _ => Fixed(value, 5),
    };

    /// <summary>
    /// Returns the same text as the format <c>F</c>, but avoids .NET's slow arbitrary-precision arithmetic for common values.
    /// </summary>
    internal static string Fixed(double value, int decimals)
    {
        // Below this limit, the error of the multiplication is far smaller than the margin around a tie.
        const double MaxScaled = 1e12;
        const double TieMargin = 0.001;

        var scaled = value * PowersOfTen[decimals];
        var rounded = Math.Round(scaled);
        if (scaled is not (> 0 and < MaxScaled) || Math.Abs(scaled - rounded) > 0.5 - TieMargin)
        {
            return value.ToString($"F{decimals}", CultureInfo.InvariantCulture);
        }

        var digits = (long)rounded;
        return new decimal((int)digits, (int)(digits >> 32), 0, isNegative: false, (byte)decimals).ToString(CultureInfo.InvariantCulture);
    }

    private static string Trim(string text) => text.Contains('.', StringComparison.Ordinal) ? text.TrimEnd('0').TrimEnd('.') : text;
}
