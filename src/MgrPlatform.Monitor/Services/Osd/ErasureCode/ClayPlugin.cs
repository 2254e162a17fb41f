using System.Globalization;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// The <c>clay</c> plugin. It splits the chunks of another plugin's code into sub-chunks, so that recovery reads less data.
/// </summary>
internal sealed class ClayPlugin : ErasureCodePlugin
{
    private const int MaxNodes = 254;

    public override ErasureCode Read(ErasureCodeParameters parameters)
    {
        parameters.RefuseMapping();
        var (k, m) = parameters.Counts(4, 2);
        if (k + (long)m > ErasureCode.MaxChunks)
        {
            return ErasureCode.Of(k, m, 1);
        }

        var d = parameters.Number("d", k + m - 1);
        if (d < k || d > k + m - 1)
        {
            throw ErasureCodeParameters.Refused($"d={d} must be from k={k} to k+m-1={k + m - 1}");
        }

        // Clay arranges the chunks in rows of q, and pads the last row with virtual chunks of zeros.
        var q = d - k + 1;
        var missing = (q - ((k + m) % q)) % q;
        if (k + m + missing > MaxNodes)
        {
            throw ErasureCodeParameters.Refused($"k={k} m={m} d={d} are too large for plugin=clay; choose smaller values");
        }

        Inner(parameters, k + missing, m);
        var alignment = Inner(parameters, 2, 2).Alignment;
        for (var row = 0; row < (k + m + missing) / q && alignment <= ErasureCode.MaxStripeSize; row++)
        {
            alignment *= q;
        }

        return ErasureCode.Of(k, m, alignment);
    }

    /// <summary>Validates the inner code (<c>scalar_mds</c>) by the rules of its own plugin.</summary>
    private static ErasureCode Inner(ErasureCodeParameters parameters, int k, int m)
    {
        var plugin = parameters.Find("scalar_mds") ?? "jerasure";
        var techniques = plugin switch
        {
            "jerasure" => (string[])["reed_sol_van", "reed_sol_r6_op", "cauchy_orig", "cauchy_good", "liber8tion"],
            "isa" => ["reed_sol_van", "cauchy"],
            "shec" => ["single", "multiple"],
            _ => throw ErasureCodeParameters.Refused($"scalar_mds={plugin} must be jerasure, isa or shec"),
        };
        var technique = parameters.Find("technique") ?? techniques[0];
        if (!techniques.Contains(technique))
        {
            throw ErasureCodeParameters.Refused(
                $"technique={technique} must be one of {string.Join(", ", techniques)} for plugin=clay with scalar_mds={plugin}");
        }

        var inner = new Dictionary<string, string>
        {
            ["k"] = k.ToString(CultureInfo.InvariantCulture),
            ["m"] = m.ToString(CultureInfo.InvariantCulture),
            ["w"] = "8",
            ["technique"] = technique,
        };
        if (plugin == "shec")
        {
            // Clay passes c=2 to shec. With m above 2, each parity then covers only some chunks, and clay recovers wrong data.
            inner["c"] = m == 2 ? "2" : throw ErasureCodeParameters.Refused($"m={m} must be 2 for plugin=clay with scalar_mds=shec");
        }

        return Find(plugin).Read(new ErasureCodeParameters(inner));
    }
}
