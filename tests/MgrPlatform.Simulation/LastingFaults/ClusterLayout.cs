namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>The size and election strategy of a cluster. Its monitors are named a, b, c and so on, in rank order.</summary>
public sealed record ClusterLayout(int Size, bool PrefersConnected, IReadOnlyList<string> DisallowedLeaders)
{
    public static string NameOf(int rank) => ((char)('a' + rank)).ToString();

    public bool MayLead(int rank) => !DisallowedLeaders.Contains(NameOf(rank));

    public override string ToString() =>
        $"{Size} monitors, by {(PrefersConnected ? "connectivity" : "rank")}, disallowed [{string.Join(' ', DisallowedLeaders)}]";
}
