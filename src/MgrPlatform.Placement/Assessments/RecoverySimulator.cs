using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Assessments;

/// <summary>
/// Simulates the recovery from each failure, before and after a change. A PG that the change cannot affect is simulated only once.
/// </summary>
internal sealed class RecoverySimulator
{
    private const int NoDomain = -1;

    private readonly Outlook _before;
    private readonly Outlook _after;
    private readonly ClusterUsage _usage;
    private readonly bool[] _isChanged;
    private readonly WeightsAfterLoss _oldWeights;
    private readonly WeightsAfterLoss _newWeights;

    // By number of a domain before the change, its number after it.
    private readonly int[] _newNumbers;

    /// <param name="after">The same as <paramref name="before"/> if nothing changes.</param>
    public RecoverySimulator(Outlook before, Outlook after, ClusterUsage usage, CancellationToken cancellationToken)
    {
        _before = before;
        _after = after;
        _usage = usage;
        var numbers = after.Failures.Domains.Index().ToLookup(static entry => KeyOf(entry.Item), static entry => entry.Index);
        _newNumbers = [.. before.Failures.Domains.Select(domain => numbers[KeyOf(domain)].FirstOrDefault(NoDomain))];
        _isChanged = [.. Enumerable.Range(0, before.Failures.DomainsOf.Length).Select(IsChanged)];
        _oldWeights = WeightsOf(before, _isChanged);
        _newWeights = WeightsOf(after, new bool[after.Failures.DomainsOf.Length]);
        Before = new RecoveryTotals(before, usage);
        After = after == before ? Before : new RecoveryTotals(after, usage);
        foreach (var pool in before.Pools.Keys.Union(after.Pools.Keys))
        {
            if (after != before && before.Mapper.PlacesLike(after.Mapper, pool))
            {
                SimulateTogether(pool, cancellationToken);
                continue;
            }

            Simulate(before, pool, _oldWeights, Before, cancellationToken);
            if (after != before)
            {
                Simulate(after, pool, _newWeights, After, cancellationToken);
            }
        }
    }

    public RecoveryTotals Before { get; }

    public RecoveryTotals After { get; }

    private static (string Type, string Name) KeyOf(FailureDomain domain) => (domain.Type, domain.Name);

    private static WeightsAfterLoss WeightsOf(Outlook outlook, bool[] isWatched) =>
        new([.. outlook.Map.Client.OsdWeights], outlook.Failures.DomainsOf, isWatched);

    private static bool AreEqual<T>(IReadOnlyDictionary<PgId, T[]> first, IReadOnlyDictionary<PgId, T[]> second, PgId pg) =>
        first.GetValueOrDefault(pg, []).SequenceEqual(second.GetValueOrDefault(pg, []));

    private bool IsChanged(int osd) =>
        _before.Map.WeightOf(osd) != _after.Map.WeightOf(osd)
        || _before.Map.Exists(osd) != _after.Map.Exists(osd)
        || osd >= _after.Failures.DomainsOf.Length
        || !_before.Failures.DomainsOf[osd].Select(domain => _newNumbers[domain]).SequenceEqual(_after.Failures.DomainsOf[osd]);

    /// <summary>The PGs that have data of known size, with the size of a shard.</summary>
    private IEnumerable<(uint Seed, long Bytes)> ListPgs(Outlook outlook, long pool, CancellationToken cancellationToken)
    {
        var sizes = outlook.Map.Client.Pools.TryGetValue(pool, out var settings) ? _usage.ShardSizes(pool, settings.PgCount) : [];
        for (var seed = 0u; seed < sizes.Length; seed++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (sizes[seed] is > 0 and var bytes)
            {
                yield return (seed, bytes);
            }
        }
    }

    private void Simulate(Outlook outlook, long pool, WeightsAfterLoss weights, RecoveryTotals totals, CancellationToken cancellationToken)
    {
        PgRecovery? recovery = null;
        foreach (var (seed, bytes) in ListPgs(outlook, pool, cancellationToken))
        {
            recovery ??= new PgRecovery(outlook, pool, weights);
            recovery.Simulate(seed);
            totals.Add(pool, recovery, bytes);
        }
    }

    private void SimulateTogether(long pool, CancellationToken cancellationToken)
    {
        var oldRecovery = new PgRecovery(_before, pool, _oldWeights);
        var newRecovery = new PgRecovery(_after, pool, _newWeights);
        var oldPgs = _before.Mapper.OpenPool(pool);
        var newPgs = _after.Mapper.OpenPool(pool);
        foreach (var (seed, bytes) in ListPgs(_before, pool, cancellationToken))
        {
            _oldWeights.HasReadWatchedOsd = false;
            oldRecovery.Simulate(seed);
            Before.Add(pool, oldRecovery, bytes);
            if (!_oldWeights.HasReadWatchedOsd && MapsAlike(oldPgs, newPgs, new PgId(pool, seed)))
            {
                After.Add(pool, oldRecovery, bytes, _newNumbers);
            }
            else
            {
                newRecovery.Simulate(seed);
                After.Add(pool, newRecovery, bytes);
            }
        }
    }

    // An upmap pair that has no effect now can have one after a failure.
    private bool MapsAlike(PgCursor oldPgs, PgCursor newPgs, PgId pg)
    {
        oldPgs.MoveTo(pg.Seed);
        newPgs.MoveTo(pg.Seed);
        return oldPgs.Crush.SequenceEqual(newPgs.Crush)
            && oldPgs.Upmapped.SequenceEqual(newPgs.Upmapped)
            && AreEqual(_before.Map.Client.PgUpmapItems, _after.Map.Client.PgUpmapItems, pg)
            && AreEqual(_before.Map.Client.PgUpmap, _after.Map.Client.PgUpmap, pg)
            && !HasChangedOsd(oldPgs.Crush)
            && !HasChangedOsd(oldPgs.Upmapped);
    }

    private bool HasChangedOsd(ReadOnlySpan<int> osds)
    {
        foreach (var osd in osds)
        {
            if ((uint)osd < _isChanged.Length && _isChanged[osd])
            {
                return true;
            }
        }

        return false;
    }
}
