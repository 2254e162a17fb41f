using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>An OSD that gains or loses a shard when a failure domain is marked out.</summary>
/// <param name="Shards">1 or -1.</param>
internal readonly record struct ShardChange(int Domain, int Osd, int Shards);

/// <summary>
/// Finds where the shards of one pool's PGs go after a failure. It maps a PG only for the domains that it uses, and for all of them in a
/// row, so that CRUSH can reuse its draws.
/// </summary>
internal sealed class PgRecovery
{
    private readonly int[][] _domainsOf;
    private readonly WeightsAfterLoss _weights;
    private readonly PgCursor _before;
    private readonly PgCursor _after;
    private readonly int _size;
    private readonly CrushReach? _reach;

    public PgRecovery(Outlook outlook, long poolId, WeightsAfterLoss weights)
    {
        var pool = outlook.Map.Client.Pools[poolId];
        _domainsOf = outlook.Failures.DomainsOf;
        _weights = weights;
        _before = outlook.Mapper.OpenPool(poolId);
        _after = outlook.Mapper.OpenPool(poolId, weights);
        _size = pool.Size;
        if (outlook.Map.Client.Crush is { } crush && new CrushMapper(crush).FindRule(pool.CrushRule, pool.Type, _size) is >= 0 and var rule)
        {
            _reach = CrushReach.Of(crush, rule);
        }
    }

    /// <summary>The domains that the last PG uses.</summary>
    public List<int> Domains { get; } = [];

    /// <summary>Those of the last PG, on the OSDs that remain.</summary>
    public List<ShardChange> Changes { get; } = [];

    public void Simulate(uint seed)
    {
        _before.MoveTo(seed);
        Domains.Clear();
        Changes.Clear();
        AddDomains(_before.Upmapped);

        // An upmap ends when CRUSH no longer chooses the OSD that it replaces.
        if (!_before.Crush.SequenceEqual(_before.Upmapped))
        {
            AddDomains(_before.Crush);
        }

        foreach (var domain in Domains)
        {
            _weights.LostDomain = domain;
            _after.MoveTo(seed);

            // The monitors drop upmaps that break the rule with CRUSH's new choice.
            var isDropped = !_after.Upmapped.SequenceEqual(_after.Crush) && _reach?.FindFault(_after.Upmapped, _size) is not null;
            var osds = isDropped ? _after.Crush : _after.Upmapped;
            AddChanges(domain, osds, except: _before.Upmapped, shards: 1);
            AddChanges(domain, _before.Upmapped, except: osds, shards: -1);
        }
    }

    private void AddDomains(ReadOnlySpan<int> osds)
    {
        foreach (var osd in osds)
        {
            foreach (var domain in (uint)osd < _domainsOf.Length ? _domainsOf[osd] : [])
            {
                if (!Domains.Contains(domain))
                {
                    Domains.Add(domain);
                }
            }
        }
    }

    private void AddChanges(int domain, ReadOnlySpan<int> osds, ReadOnlySpan<int> except, int shards)
    {
        for (var position = 0; position < osds.Length; position++)
        {
            // Most shards keep their position, which saves the search.
            var osd = osds[position];
            var stays = (position < except.Length && except[position] == osd) || except.Contains(osd);
            if (!stays && (uint)osd < _weights.Count && _weights[osd] > 0)
            {
                Changes.Add(new ShardChange(domain, osd, shards));
            }
        }
    }
}
