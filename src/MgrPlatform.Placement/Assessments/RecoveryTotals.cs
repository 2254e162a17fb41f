using System.Runtime.InteropServices;

namespace MgrPlatform.Placement.Assessments;

/// <summary>By failure domain, the bytes that the remaining OSDs gain and lose in the recovery.</summary>
internal sealed class RecoveryTotals(Outlook outlook, ClusterUsage usage)
{
    private readonly List<long>[] _pools = [.. outlook.Failures.Domains.Select(static _ => new List<long>())];

    // Summed on reading, because appending causes far fewer cache misses than a table for each domain.
    private readonly List<(int Osd, long Bytes)>[] _changes = [.. outlook.Failures.Domains.Select(static _ => new List<(int, long)>())];

    /// <param name="bytes">The size of one shard.</param>
    /// <param name="numbers">Translates the numbers of the domains, if the PG was simulated for another outlook.</param>
    public void Add(long pool, PgRecovery recovery, long bytes, int[]? numbers = null)
    {
        foreach (var domain in recovery.Domains)
        {
            var pools = _pools[numbers?[domain] ?? domain];
            if (pools.Count == 0 || pools[^1] != pool)
            {
                pools.Add(pool);
            }
        }

        foreach (var (domain, osd, shards) in recovery.Changes)
        {
            _changes[numbers?[domain] ?? domain].Add((osd, shards * bytes));
        }
    }

    /// <summary>The pools that have data in a domain.</summary>
    public IReadOnlyList<long> PoolsOf(int domain) => _pools[domain];

    /// <returns>Null if no data of known size goes to an OSD of known usage.</returns>
    public (int Osd, double Level)? FindFullestTarget(int domain)
    {
        Dictionary<int, long> sums = [];
        foreach (var (osd, bytes) in _changes[domain])
        {
            CollectionsMarshal.GetValueRefOrAddDefault(sums, osd, out _) += bytes;
        }

        (int Osd, double Level)? fullest = null;
        foreach (var (osd, bytes) in sums)
        {
            var level = (double?)(outlook.UsedBy(osd) + bytes) / usage.Find(osd)?.Size;
            if (bytes > 0 && level > (fullest?.Level ?? 0))
            {
                fullest = (osd, level.Value);
            }
        }

        return fullest;
    }
}
