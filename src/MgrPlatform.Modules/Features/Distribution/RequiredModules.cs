using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Logs a warning when a required module is disabled. The monitors reply to that command, so the reply cannot have it.</summary>
internal sealed class RequiredModules(HostEnvironment env, ModuleDirectory modules, ModuleRegistry plugins) : IHostFeature
{
    private IEnumerable<string> _enabled = [];

    public void Register(FeatureRegistry registry) => registry.AddStep("required modules", Follow);

    private void Follow()
    {
        var before = _enabled;
        _enabled = env.Backend.EnabledModules;
        if (ReferenceEquals(before, _enabled) || plugins.IsStandby)
        {
            return;
        }

        foreach (var module in before.Except(_enabled))
        {
            if (modules.WarnOfDependents(module, _enabled) is { } warning)
            {
                modules.Find(module)?.Log.Write(LogLevel.Warning, ModuleLog.HostSource, warning);
                env.Backend.WriteClusterLog(new ClusterLogEntry("cluster", "warning", $"Module {warning}"));
            }
        }
    }
}
