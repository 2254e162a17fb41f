using MgrPlatform.Consensus;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Finds what the commits of one step of the quorum state machine changed in the store.</summary>
internal static class CommittedChanges
{
    /// <summary>
    /// Returns the prefixes of all commits, so that the changed services are refreshed together and never see each other at different
    /// versions. Most commits affect one or two services, and refreshing all would cost more than the commit.
    /// </summary>
    public static HashSet<string> Prefixes(List<QuorumEffect> effects) => effects.OfType<QuorumEffect.Committed>()
        .SelectMany(static committed => committed.Value.Operations)
        .Select(static operation => operation.Prefix)
        .ToHashSet(StringComparer.Ordinal);

    public static IEnumerable<string> Keys(List<QuorumEffect> effects, string prefix) => effects.OfType<QuorumEffect.Committed>()
        .SelectMany(static committed => committed.Value.Operations)
        .Where(operation => operation.Prefix == prefix)
        .Select(static operation => operation.Key);
}
