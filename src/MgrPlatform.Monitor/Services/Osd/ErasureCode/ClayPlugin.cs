using System.Globalization;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary><c>clay</c>: chunks of many small ones, over another plugin's code, so that less is read to restore one.</summary>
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

        // The nodes stand in rows of q; those that are missing in the last are thought of as full of zeroes.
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

    /// <summary>The code below, by its own plugin's rules.</summary>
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
            // Its parities cover all chunks only when there are as many as it is told here: with more, clay restores other data.
            inner["c"] = m == 2 ? "2" : throw ErasureCodeParameters.Refused($"m={m} must be 2 for plugin=clay with scalar_mds=shec");
        }

        return Find(plugin).Read(new ErasureCodeParameters(inner));
    }
}
