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
}
