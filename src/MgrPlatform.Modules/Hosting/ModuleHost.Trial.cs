using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Modules.Hosting;

/// <content>Trying a plugin for its author.</content>
public sealed partial class ModuleHost
{
    /// <summary>Loads the plugin as an installation does, and unloads it.</summary>
    public async Task<LoadResult> TryLoadAsync(Plugin plugin, CancellationToken cancellationToken)
    {
        await using var trial = _factory.Create(plugin.Name, plugin);
        if (trial.Runs.FindObstacle(plugin) is { } obstacle)
        {
            return new LoadResult(ModuleText.OneLine(obstacle), IsHostAtFault: true);
        }

        var problem = await trial.Runs.DescribeAsync(isUrgent: true, cancellationToken);
        var hasLoaded = !trial.Declarations.Commands.IsEmpty || !trial.Declarations.Options.IsEmpty;
        return new LoadResult(problem, IsHostAtFault: hasLoaded && !trial.Declarations.CanRun)
        {
            Misspellings = trial.Declarations.Misspellings,
        };
    }

    /// <summary>Starts the work that is due at <see cref="Settings.ModuleHostOptions.WorkClock"/>.</summary>
    /// <returns>The next due time: a past time while work is in progress, and null if none is planned.</returns>
    public async Task<DateTimeOffset?> FindNextDueAsync() => (await Task.WhenAll(_features.TimedWork.Select(static find => find()))).Min();

    /// <inheritdoc cref="IdleWatch.WaitAsync"/>
    public Task WhenIdleAsync(string module, CancellationToken cancellationToken) =>
        FindAgent(module) is { } agent ? IdleWatch.WaitAsync(agent, _env.Time, cancellationToken) : Task.CompletedTask;
}
