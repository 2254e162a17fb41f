using System.Globalization;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>How many bytes of an object go to one chunk before the next has its turn.</summary>
internal static class StripeUnit
{
    /// <summary>Profiles are checked with this unit. A new pool gets <c>osd_pool_erasure_code_stripe_unit</c>.</summary>
    public const long Default = 4096;

    /// <summary>Null when the profile says none.</summary>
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
