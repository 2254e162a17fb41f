using System.Collections.Immutable;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>What a manager has of the cluster's packages, by module.</summary>
/// <param name="Folders">The plugin directories that the modules run from.</param>
/// <param name="Versions">The cluster's desired state.</param>
/// <param name="Problems">Why a wanted package is not available, by module.</param>
/// <param name="Coming">Being fetched, without a failed attempt so far.</param>
internal sealed record MirrorState(
    ImmutableDictionary<string, string> Folders,
    ImmutableDictionary<string, string> Versions,
    ImmutableDictionary<string, string> Problems,
    ImmutableHashSet<string> Coming)
{
    /// <summary>The modules whose previous version is a package too.</summary>
    public ImmutableHashSet<string> Upgraded { get; init; } = [];
}
