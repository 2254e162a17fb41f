using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>Asks the host whether PGs could serve I/O on given OSDs. It keeps the replies, because forecasts differ in few PGs.</summary>
internal sealed class ActingSets(PgSurvey survey)
{
    private const int PgsPerCall = 20_000;

    private readonly Dictionary<string, bool> _isInactive = [];
    private bool _hasFailed;

    /// <summary>If the host does not reply, a PG counts as it is now, so no remedy claims to restore its I/O.</summary>
    public async Task<HashSet<PlacementPg>> FindInactiveAsync(IEnumerable<PlacementPg> pgs, Func<PlacementPg, IReadOnlyList<int>> osdsOf)
    {
        var sets = pgs.Select(pg => (Pg: pg, Key: $"{pg.Pool.Id}:{string.Join(',', osdsOf(pg))}")).ToList();
        try
        {
            foreach (var chunk in _hasFailed ? [] : sets.ExceptBy(_isInactive.Keys, static set => set.Key).Chunk(PgsPerCall))
            {
                var acting = chunk.ToDictionary(static set => set.Pg.Id, set => osdsOf(set.Pg));
                var result = await survey.Model.WhatIfAsync(new() { Acting = acting }, survey.Cluster.CancellationToken);
                var inactive = result.Inactive.ToHashSet();
                Array.ForEach(chunk, set => _isInactive[set.Key] = inactive.Contains(set.Pg.Id));
            }
        }
        catch (ModuleCallException error)
        {
            _hasFailed = true;
            survey.Skip($"not all remedies were simulated: {error.Message}");
        }

        return [.. sets.Where(set => _isInactive.GetValueOrDefault(set.Key, !set.Pg.ServesIo)).Select(static set => set.Pg)];
    }
}
