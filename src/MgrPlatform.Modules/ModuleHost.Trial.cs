using MgrPlatform.Modules.Accounts;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.Modules.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules;

/// <content>Trying a plugin for its author.</content>
public sealed partial class ModuleHost
{
    private static readonly TimeSpan IdlePollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Loads the plugin as an installation does, and unloads it.</summary>
    public async Task<LoadResult> TryLoadAsync(Plugin plugin, CancellationToken cancellationToken)
    {
        await using var trial = new ModuleAgent(plugin.Name, _context);
        trial.SetPlugin(plugin);
        var calls = new ModuleCalls(_context, trial, plugin, ModuleAgent.DescribingRun);
        var start = new RunnerStart(plugin, ModuleAgent.DescribingRun, calls, trial.Log);
        if (_context.RuntimeFor(start).FindObstacle(start) is { } obstacle)
        {
            return new LoadResult(ModuleText.OneLine(obstacle), IsHostAtFault: true);
        }

        var problem = await trial.Runs.DescribeAsync(isUrgent: true, cancellationToken);
        var hasLoaded = !trial.Declarations.Commands.IsEmpty || !trial.Declarations.Options.IsEmpty;
        return new LoadResult(problem, IsHostAtFault: hasLoaded && !trial.Declarations.CanRun);
    }

    /// <summary>
    /// Completes when the module's serve has started and all its threads sleep, or when its run is over. The module's status then shows
    /// whatever has failed so far, however slow the machine is.
    /// </summary>
    public async Task WhenIdleAsync(string module, CancellationToken cancellationToken)
    {
        if (FindAgent(module) is not { } agent)
        {
            return;
        }

        var run = agent.Current;
        while (run is not null && run == agent.Current && !await IsIdleAsync(run, cancellationToken))
        {
            await Task.Delay(IdlePollInterval, _context.Time, cancellationToken);
        }

        await agent.RequestAsync(new ModuleInput.Barrier(), cancellationToken);
    }

    private static async Task<bool> IsIdleAsync(ModuleRun run, CancellationToken cancellationToken)
    {
        if (!run.HasStarted || (run.Runner.ProcessId is { } id && ProcessTable.Threads(id).Any(static thread => thread.State != 'S')))
        {
            return false;
        }

        try
        {
            // The response arrives after everything that the runner has sent before it.
            await run.Runner.Begin("ping", static _ => { }).WaitAsync(cancellationToken);
            return true;
        }
        catch (ModuleCallException)
        {
            return true; // An SDK without ping responds with an error.
        }
        catch (RpcException)
        {
            return false; // It has exited, and its agent is about to be notified.
        }
    }
}
