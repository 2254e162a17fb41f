using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Benchmarks.Modules;

/// <summary>Answers at once.</summary>
public sealed class Bench : MgrModule
{
    [ModuleCommand("bench net", Permission = "r", Description = "Answer at once")]
    public static string Reply() => "ok";

    [ModuleCommand("bench net load", Permission = "r", Description = "Load the placement model or pg_stats")]
    public async Task LoadAsync(bool model, CancellationToken cancellationToken)
    {
        if (model)
        {
            await Host.GetPlacementModelAsync(cancellationToken);
        }
        else
        {
            await Host.GetAsync("pg_stats", cancellationToken);
        }
    }

    [ModuleCommand("bench net states", Permission = "r", Description = "Count the PGs by state")]
    public async Task<string> CountStatesAsync(bool model, CancellationToken cancellationToken)
    {
        var states = model
            ? (await Host.GetPlacementModelAsync(cancellationToken)).Pgs.Select(static pg => pg.State)
            : (await Host.GetPgStatsAsync<Pg>(cancellationToken)).Select(static pg => pg.State);
        return JsonSerializer.Serialize(states.CountBy(static state => state).ToDictionary());
    }

    private sealed record Pg(string Pgid, string State);
}
