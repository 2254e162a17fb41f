using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>Tries sets of changes in the host's model.</summary>
/// <param name="stranded">The PGs whose data no running OSD has. No other placement helps them.</param>
internal sealed class RemedySearch(PgSurvey survey, HashSet<PlacementPg> stranded)
{
    private readonly Dictionary<string, WhatIfResult?> _simulations = [];
    private readonly ActingSets _actingSets = new(survey);
    private readonly HashSet<PlacementPg> _troubled =
    [
        .. survey.Pgs.Select(static pg => pg.Placement),
        .. survey.Model.Pgs.Where(pg => survey.FullOsds.Overlaps(pg.Acting)),
    ];

    private bool _hasFailed;

    /// <summary>
    /// It starts with all candidates, because some help only together, and drops each that it can do without. A second pass takes back
    /// those that a harmful one had made useless. That is at most two forecasts for each candidate.
    /// </summary>
    /// <param name="given">The changes that are made in any case.</param>
    /// <param name="risk">What counts before the damage.</param>
    public async Task<Remedy> FindAsync(IReadOnlyList<Change> given, IEnumerable<Change> candidates, Func<Forecast, int> risk)
    {
        var before = await ForecastAsync(given);
        if (before.Total == default)
        {
            return new Remedy(survey, before, before, before);
        }

        var ordered = candidates.OrderBy(static change => change.Kind).ToList();
        var all = await ForecastAsync([.. given, .. ordered]);
        var best = all;
        foreach (var change in ordered.Concat(ordered))
        {
            var isChosen = best.Changes.Contains(change);
            var trial = await ForecastAsync(isChosen ? [.. best.Changes.Except([change])] : [.. best.Changes, change]);
            best = (isChosen ? !IsBetter(best, trial) : IsBetter(trial, best)) ? trial : best;
        }

        return new Remedy(survey, before, IsBetter(best, before) ? best : before, all);

        bool IsBetter(Forecast one, Forecast other) => (risk(one), one.Total.Rank).CompareTo((risk(other), other.Total.Rank)) < 0;
    }

    public async Task<Forecast> ForecastAsync(IReadOnlyList<Change> changes)
    {
        var weights = changes.SelectMany(static change => change.Weights).Order().ToDictionary();
        var crush = Change.CrushCommandsOf(changes).ToList();
        var forecast = await WithAsync([]);
        var mayMove = forecast.TooFull.Count > 0 && survey.Map.AllowsUpmaps && changes.Any(static one => one.Kind == ChangeKind.MoveShards);
        var ratio = survey.Model.BackfillfullRatio;
        return mayMove ? await WithAsync(ShardMoves.Plan(survey.Model, forecast, forecast.TooFull, ratio)) : forecast;

        async Task<Forecast> WithAsync(Dictionary<string, IReadOnlyList<int>> moves)
        {
            var simulation = await SimulateAsync(new() { Crush = crush, Reweights = weights, Mapped = moves });
            var remapped = simulation is null ? [] : survey.Model.Pgs.Where(pg => simulation.Mapped.ContainsKey(pg.Id));
            return await new Forecast(survey, changes, simulation, _troubled.Concat(remapped).Except(stranded)).JudgeAsync(_actingSets);
        }
    }

    private async Task<WhatIfResult?> SimulateAsync(PlacementChange change)
    {
        var key = string.Concat(change.Reweights) + string.Concat(change.Mapped.Select(static pg => (pg.Key, string.Join(',', pg.Value))))
            + string.Join(';', change.Crush);
        try
        {
            if (key.Length > 0 && !_hasFailed && _simulations.TryAdd(key, null))
            {
                _simulations[key] = await survey.Model.WhatIfAsync(change, survey.Cluster.CancellationToken);
            }
        }
        catch (ModuleCallException error)
        {
            // The host cannot edit the older kinds of CRUSH bucket, but it can still simulate the other changes.
            _hasFailed = error.Errno != -ErrorCode.NotSupported;
            survey.Skip($"not all remedies were simulated: {error.Message}");
        }

        return _simulations.GetValueOrDefault(key);
    }
}
