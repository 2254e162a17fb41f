namespace MgrPlatform.Wire.Text;

/// <summary>Formats sizes and counts as Ceph's monitors do, in at most seven characters including the unit.</summary>
public static class Sizes
{
    private const int Places = 7;
    private static readonly string[] ByteUnits = [" B", " KiB", " MiB", " GiB", " TiB", " PiB", " EiB"];
    private static readonly string[] CountUnits = ["", "k", "M", "G", "T", "P", "E"];

    /// <summary>Formats a size, such as <c>2.9 GiB</c>.</summary>
    public static string Bytes(double value) => Short(value, 1024, ByteUnits);

    /// <summary>Formats a count, such as <c>1.03k</c>.</summary>
    public static string Count(double value) => Short(value, 1000, CountUnits);

    /// <summary>Formats a fraction as a percentage, such as <c>2.36</c>. Anything below 0.01% is <c>0</c>.</summary>
    public static string Percent(double share) => share * 100 < 0.01 ? "0" : Numbers.Fixed(share * 100, 2);

    /// <summary>Formats a weight with five decimals.</summary>
    public static string Weight(double value) => Numbers.Fixed(value, 5);

    private static string Short(double value, long factor, string[] units)
    {
        var whole = (long)Math.Max(0, value);
        var unit = 0;
        var scale = 1L;
        var rest = whole;
        while (rest >= factor && unit < units.Length - 1)
        {
            rest /= factor;
            scale *= factor;
            unit++;
        }

        if (unit == 0 || whole % scale == 0)
        {
            return $"{rest}{units[unit]}";
        }

        var integerDigits = rest switch
        {
            < 10 => 1,
            < 100 => 2,
            _ => 3,
        };
        var decimalsThatFit = Places - integerDigits - ".".Length - units[unit].Length;
        for (var digits = Math.Min(2, decimalsThatFit); digits > 0; digits--)
        {
            var text = Numbers.Fixed(whole / (double)scale, digits) + units[unit];
            if (text.Length <= Places)
            {
                return text;
            }
        }

        return Numbers.Fixed(whole / (double)scale, 0) + units[unit];
    }
}
