namespace MgrPlatform.Modules.Backend;

/// <summary>
/// Arithmetic with the cluster's OSD map as it is when the question comes: where placement groups lie, and how they would lie more evenly.
/// It changes nothing. Safe from any thread.
/// </summary>
public interface IPlacement
{
    /// <summary>Where the groups of a pool lie, by their number; null when there is no such pool.</summary>
    /// <param name="seed">Only the group of this number.</param>
    /// <exception cref="PluginSdk.ModuleCallException">The draft's epoch is not kept.</exception>
    IReadOnlyList<GroupPlacement>? FindGroups(long pool, uint? seed, OsdMapDraft draft);

    /// <summary>Like <see cref="FindGroups"/>, for as many PGs from <paramref name="first"/> on as fit in one message.</summary>
    PlacementPage? FindPage(long pool, uint first, OsdMapDraft draft);

    /// <summary>Exceptions from CRUSH (upmaps) by which the groups of these pools are spread over their OSDs by weight.</summary>
    /// <param name="pools">Names; those that there are not are passed over.</param>
    /// <param name="maxDeviation">An OSD may have so many groups more or less than its share before anything is moved.</param>
    /// <param name="maxMoves">Copies of groups that are moved at the most.</param>
    /// <param name="cancellationToken">Ends the search early: what was found by then is the answer.</param>
    UpmapPlan Balance(
        IReadOnlyCollection<string> pools, int maxDeviation, int maxMoves, OsdMapDraft draft, CancellationToken cancellationToken);
}
