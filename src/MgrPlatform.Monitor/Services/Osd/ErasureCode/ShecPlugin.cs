namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>The <c>shec</c> plugin. Each parity covers only some of the data chunks, so that recovery reads less data.</summary>
internal sealed class ShecPlugin : ErasureCodePlugin
{
    private const int Word = sizeof(int);
    private const int Width = 8;

    public override ErasureCode Read(ErasureCodeParameters parameters)
    {
        parameters.RefuseMapping();
        parameters.Technique("multiple", "single", "multiple");
        var (k, m, c) = Counts(parameters);
        if (parameters.Find("w") is { } w && w != "8")
        {
            // Ceph accepts 16 and 32, but its OSDs then crash when they recover a chunk. It silently ignores other values.
            throw ErasureCodeParameters.Refused($"w={w} must be {Width} for plugin=shec; leave it out");
        }

        return k < 1 || m < 1 || c < 1 || c > m || m > k || k > 12 || k + m > 20
            ? throw ErasureCodeParameters.Refused(
                $"k={k} m={m} c={c}: plugin=shec requires 1 <= c <= m <= k <= 12, and k+m up to 20")
            : ErasureCode.Of(k, m, Width * Word);
    }

    private static (int K, int M, int C) Counts(ErasureCodeParameters parameters)
    {
        string[] names = ["k", "m", "c"];
        if (!names.Any(parameters.Has))
        {
            return (4, 3, 2);
        }

        int Of(string name) => parameters.Find(name) is { } text
            ? ErasureCodeParameters.ToNumber(name, text)
            : throw ErasureCodeParameters.Refused($"plugin=shec requires all of k, m and c, or none of them; {name} is missing");

        return (Of("k"), Of("m"), Of("c"));
    }
}
