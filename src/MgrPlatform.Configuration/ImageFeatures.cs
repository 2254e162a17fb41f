using System.Globalization;

namespace MgrPlatform.Configuration;

/// <summary>Daemons report <c>rbd_default_features</c> as a bit mask, also when it was written as a list of names.</summary>
internal static class ImageFeatures
{
    // In the order of their bits.
    private static string[] Names =>
        ["layering", "striping", "exclusive-lock", "object-map", "fast-diff", "deep-flatten", "journaling", "data-pool"];

    /// <summary>
    /// Converts a list of feature names to a mask. The value of any other option, or a list with an unknown name, is returned
    /// unchanged.
    /// </summary>
    public static string Normalize(string option, string value)
    {
        if (option != "rbd_default_features")
        {
            return value;
        }

        long mask = 0;
        foreach (var name in value.Split(',', StringSplitOptions.TrimEntries))
        {
            var bit = Array.IndexOf(Names, name);
            if (bit < 0)
            {
                return value;
            }

            mask |= 1L << bit;
        }

        return mask.ToString(CultureInfo.InvariantCulture);
    }
}
