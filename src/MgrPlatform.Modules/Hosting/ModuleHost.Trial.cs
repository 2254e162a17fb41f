using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Hosting;

/// <content>Trying a plugin for its author.</content>
public sealed partial class ModuleHost
{
    /// <inheritdoc cref="LoadResult.OfStart"/>
    public LoadResult GetStartResult(string module) => FindAgent(module) is { } agent ? LoadResult.OfStart(agent, _commands) : NotFound;

    /// <summary>Stores a value that the caller has validated. The monitors need not know the option yet.</summary>
    /// <exception cref="CommandException">The value was not stored.</exception>
    public async Task SetOptionAsync(string module, string name, string value, CancellationToken cancellationToken)
    {
        try
        {
            await _env.Backend.SetOptionAsync(StoreKey.Of(module, name), value, cancellationToken);
        }
        catch (PluginSdk.ModuleCallException error)
        {
            throw new CommandException(-error.Errno, error.Message);
        }
    }

    /// <summary>Starts the work that is due at <see cref="ModuleHostOptions.WorkClock"/>.</summary>
    /// <returns>The next due time: a past time while work is in progress, and null if none is planned.</returns>
    public async Task<DateTimeOffset?> FindNextDueAsync() => (await Task.WhenAll(_features.TimedWork.Select(static find => find()))).Min();

    /// <summary>Sends the modules the time of <see cref="ModuleHostOptions.WorkClock"/>.</summary>
    public void PublishClock()
    {
        foreach (var run in _modules.All.Select(static agent => agent.Loaded).OfType<ModuleRun>())
        {
            ClockMessage.Send(run.Runner, Options);
        }
    }

    /// <summary>Sends an HTTP request, given as the parameters of <c>call_route</c>, to a module.</summary>
    /// <exception cref="CommandException">There is no such route, or its handler has failed.</exception>
    public async Task<ToolResponse> RequestAsync(JsonElement parameters, byte[] body, CancellationToken cancellationToken)
    {
        try
        {
            return await _features.Request!(parameters, body, cancellationToken);
        }
        catch (PluginSdk.ModuleCallException error)
        {
            throw new CommandException(-error.Errno, error.Message);
        }
    }

    /// <summary>Completes when the modules have handled what has happened so far, and the host's health checks show the result.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var pause = TimeSpan.FromMilliseconds(1);
        foreach (var agent in _modules.All)
        {
            await agent.RequestAsync(new ModuleInput.Barrier(), cancellationToken);
            await _signals.WhenAsync(_loop.AreModulesSettled, cancellationToken);
            while (agent.Current is { } run && !await IdleWatch.HasCaughtUpAsync(run, cancellationToken))
            {
                await Task.Delay(pause, _env.Time, cancellationToken);
            }
        }

        // Two turns, because one may be in progress.
        var wanted = _loop.CheckedTurns + 2;
        while (_loop.CheckedTurns < wanted)
        {
            _signals.Wake();
            await Task.Delay(pause, _env.Time, cancellationToken);
        }
    }

    /// <inheritdoc cref="ModuleAccount.ListMissing"/>
    public CapabilityEntry[] ListDenied(string module) => FindAgent(module)?.Account.ListMissing() ?? [];

    /// <summary>Whether the module runs, and the kernel keeps it from opening any network socket.</summary>
    public bool IsOffline(string module) => FindAgent(module)?.Current?.Runner.Confinement
        is { Kernel.HasSeccomp: true, Sandbox: { Connect.IsEmpty: true, Listen.IsEmpty: true } };

    /// <inheritdoc cref="IdleWatch.WaitAsync"/>
    public Task WhenIdleAsync(string module, CancellationToken cancellationToken) =>
        FindAgent(module) is { } agent ? IdleWatch.WaitAsync(agent, _env.Time, cancellationToken) : Task.CompletedTask;
}
