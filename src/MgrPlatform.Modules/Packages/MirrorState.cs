using System.Collections.Immutable;

namespace MgrPlatform.Modules.Packages;

/// <summary>What a manager has of the cluster's packages, by module.</summary>
/// <param name="Folders">The plugin folders that are there.</param>
/// <param name="Versions">The cluster's desired state.</param>
/// <param name="Problems">Why that is not what is there.</param>
/// <param name="Coming">Being fetched for the first time.</param>
internal sealed record MirrorState(
    ImmutableDictionary<string, string> Folders,
    ImmutableDictionary<string, string> Versions,
    ImmutableDictionary<string, string> Problems,
    ImmutableHashSet<string> Coming);
