using System.Globalization;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>The stripe unit: the number of bytes that each data chunk holds per stripe.</summary>
internal static class StripeUnit
{
    /// <summary>The unit with which profiles are validated. A new pool uses <c>osd_pool_erasure_code_stripe_unit</c> instead.</summary>
    public const long Default = 4096;

    /// <summary>Returns the profile's <c>stripe_unit</c> in bytes, or null if it has none.</summary>
    public static long? Read(ErasureCodeParameters parameters)
    {
        if (!parameters.Values.TryGetValue("stripe_unit", out var text))
        {
            return null;
        }

        var digits = text.AsSpan().TrimEnd("BKMGTPEi");
        var shift = text.AsSpan(digits.Length) switch
        {
            "" or "B" => 0,
            "K" or "Ki" or "KB" => 10,
            "M" or "Mi" or "MB" => 20,
            _ => -1,
        };
        return shift >= 0
            && long.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && number > 0 && number <= ErasureCode.MaxStripeSize >> shift
                ? number << shift
                : throw ErasureCodeParameters.Refused(
                    $"stripe_unit={text} must be a number of bytes like 4096, 16K or 1M, from 1 to {ErasureCode.MaxStripeSize}");
    }
}
