using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>
/// Reloads a warm module on a standby when its state has changed, so that a failover rarely has to. The rate is limited, because the
/// active run may write to its store all the time.
/// </summary>
internal sealed class WarmRefresh(HostEnvironment env, ModuleDirectory modules) : IHostFeature
{
    private const int Burst = 5;
    private const double PerSecond = 1.0 / 60;

    private readonly Dictionary<string, (TokenBucket Budget, Task Reload)> _refreshes = new(StringComparer.Ordinal);

    public void Register(FeatureRegistry registry) => registry.AddStep("warm modules", Refresh);

    private static bool IsOutdated(ModuleAgent agent) =>
        agent.State == ModuleState.Warm && agent.Loaded?.Calls?.LoadedState?.HasChanged() == true;

    private void Refresh()
    {
        foreach (var agent in modules.All.Where(IsOutdated))
        {
            if (!_refreshes.TryGetValue(agent.Name, out var last))
            {
                last = (new TokenBucket(Burst, PerSecond, env.Time), Task.CompletedTask);
            }

            if (last.Reload.IsCompleted && last.Budget.TryTake(1))
            {
                _refreshes[agent.Name] = (last.Budget, agent.ReloadAsync(CancellationToken.None));
            }
        }
    }
}
