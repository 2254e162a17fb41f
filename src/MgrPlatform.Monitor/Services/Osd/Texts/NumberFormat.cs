using System.Globalization;

namespace MgrPlatform.Monitor.Services.Osd.Texts;

internal static class NumberFormat
{
    /// <summary>Formats a number as Ceph's C++ streams do, with six significant digits.</summary>
    public static string Number(double value) =>
        value.ToString("G6", CultureInfo.InvariantCulture).Replace("E-0", "e-0", StringComparison.Ordinal);
}
