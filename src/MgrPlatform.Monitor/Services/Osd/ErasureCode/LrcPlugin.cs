namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// The <c>lrc</c> plugin. It layers other codes, so that a lost chunk can be recovered from nearby chunks. A profile gives either
/// k, m and l, or explicit layers.
/// </summary>
internal sealed class LrcPlugin : ErasureCodePlugin
{
    private const int Unspecified = -1;
    private const string DefaultDomain = "host";

    public override ErasureCode Read(ErasureCodeParameters parameters)
    {
        var k = parameters.Number("k", Unspecified);
        var m = parameters.Number("m", Unspecified);
        var l = parameters.Number("l", Unspecified);
        if (k == Unspecified && m == Unspecified && l == Unspecified)
        {
            return LrcLayers.Read(parameters) with { Placement = ReadSteps(parameters) };
        }

        if (k == Unspecified || m == Unspecified || l == Unspecified)
        {
            throw ErasureCodeParameters.Refused("plugin=lrc requires all of k, m and l, or mapping and layers instead");
        }

        if (((string[])["mapping", "layers", "crush-steps"]).FirstOrDefault(parameters.Has) is { } extra)
        {
            throw ErasureCodeParameters.Refused($"{extra} cannot be given together with k, m and l; leave one or the other out");
        }

        return ReadGroups(parameters, k, m, l);
    }

    private static ErasureCode ReadGroups(ErasureCodeParameters parameters, int k, int m, int l)
    {
        var isDivisible = l > 1 && k > 1 && m > 0 && k + (long)m <= ErasureCode.MaxChunks && (k + m) % l == 0;
        var groups = isDivisible ? (k + m) / l : 0;
        if (groups == 0 || k % groups != 0 || m % groups != 0)
        {
            throw ErasureCodeParameters.Refused(
                $"k={k} m={m} l={l}: l must be at least 2 and divide k+m, and k must be a multiple of (k + m) / l, as must m; "
                    + "try k=4 m=2 l=3");
        }

        // The global layer uses jerasure's default code, and each locality group adds one parity chunk.
        var whole = Find("jerasure").Read(new ErasureCodeParameters(LrcLayers.DefaultParameters(k, m)));
        var domain = parameters.Find("crush-failure-domain") ?? DefaultDomain;
        return ErasureCode.Of(k, m + groups, whole.Alignment) with
        {
            Placement = parameters.Find("crush-locality") is { } locality
                ? [new PlacementStep(false, locality, groups), new PlacementStep(true, domain, l + 1)]
                : [new PlacementStep(true, domain, 0)],
        };
    }

    private static List<PlacementStep> ReadSteps(ErasureCodeParameters parameters)
    {
        if (!parameters.Has("crush-steps"))
        {
            return [new PlacementStep(true, DefaultDomain, 0)];
        }

        List<PlacementStep> steps = [];
        foreach (var step in LrcJson.Lists(parameters, "crush-steps"))
        {
            var isLeaf = LrcJson.Text(step, 0, "crush-steps") switch
            {
                "choose" => false,
                "chooseleaf" => true,
                var other => throw ErasureCodeParameters.Refused($"crush-steps: '{other}' must be choose or chooseleaf"),
            };
            steps.Add(new PlacementStep(isLeaf, LrcJson.Text(step, 1, "crush-steps"), LrcJson.Count(step, 2, "crush-steps")));
        }

        // A rule whose last step chooses buckets, such as racks or hosts, would map a PG to no OSD.
        return steps.Count > 0 && (steps[^1].ToLeaf || steps[^1].Type == "osd")
            ? steps
            : throw ErasureCodeParameters.Refused("crush-steps must end with chooseleaf, or with choose over osd");
    }
}
