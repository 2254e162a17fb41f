using System.Collections.Concurrent;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Cli.Dev;

/// <summary>Shows the modules' state changes as progress during the start, and as lines afterwards. Thread-safe.</summary>
internal sealed class ModuleStartReporter(IStartProgress progress)
{
    private readonly ConcurrentDictionary<string, ModuleChangeReporter> _managers = new(StringComparer.Ordinal);

    public void Show(string manager, ModuleStatus status)
    {
        // Modules that a manager stops after a failover are not reported. The new active manager's modules are.
        if (_managers.GetOrAdd(manager, static _ => new ModuleChangeReporter()).Next(status) is { } line
            && status.State is not (ModuleState.Draining or ModuleState.Stopped))
        {
            progress.Show(line);
        }
    }

    /// <summary>Runs the start while the progress is shown.</summary>
    public Task RunAsync(Func<Task> start) => progress.RunAsync(async () =>
    {
        await start();
        progress.Close();
    });
}
