using System.Text.Json;

namespace MgrPlatform.Contract;

/// <summary>Read-only calculations on the cluster's current OSD map: where PGs are placed, and how to balance them. Thread-safe.</summary>
public interface IPlacement
{
    /// <summary>The placement of a pool's PGs, by PG number; null when there is no such pool.</summary>
    /// <param name="seed">Only the PG of this number.</param>
    /// <remarks>Throws <c>ModuleCallException</c> if the draft's epoch is not kept.</remarks>
    IReadOnlyList<PlacedPg>? FindPgs(long pool, uint? seed, OsdMapDraft draft);

    /// <summary>Like <see cref="FindPgs"/>, for as many PGs from <paramref name="first"/> on as fit in one message.</summary>
    PlacementPage? FindPage(long pool, uint first, OsdMapDraft draft);

    /// <summary>Exceptions from CRUSH (upmaps) by which the PGs of these pools are spread over their OSDs by weight.</summary>
    /// <param name="pools">Names; those that there are not are passed over.</param>
    /// <param name="maxDeviation">By how many PGs an OSD may deviate from its share before anything is moved.</param>
    /// <param name="maxMoves">The maximum number of PG replicas to move.</param>
    /// <param name="cancellationToken">Stops the search early, and the best plan so far is returned.</param>
    UpmapPlan Balance(
        IReadOnlyCollection<string> pools, int maxDeviation, int maxMoves, OsdMapDraft draft, CancellationToken cancellationToken);

    /// <summary>Fetches the data that only a model needs. It completes within seconds, even without monitors.</summary>
    Task PrepareModelAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Writes the result of <c>get_assessment</c> for the newest map. It may take minutes.</summary>
    /// <remarks>Throws <c>ModuleCallException</c> if the monitors would refuse a command.</remarks>
    void WriteAssessment(Utf8JsonWriter json, AssessmentRequest request, CancellationToken cancellationToken);

    /// <summary>Writes the result of <c>get_fix_reviews</c> for the newest map. It may take minutes.</summary>
    void WriteFixReviews(Utf8JsonWriter json, IReadOnlyList<FixRequest> fixes, bool isThorough, CancellationToken cancellationToken);

    /// <summary>Joins an OSD map with the newest statistics. It computes no mapping yet.</summary>
    /// <param name="epoch">0 for the newest.</param>
    IPlacementView Open(long epoch);
}
