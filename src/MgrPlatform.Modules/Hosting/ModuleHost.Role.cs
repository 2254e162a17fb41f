using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Standing by and being active: which modules run, which are kept warm.</summary>
public sealed partial class ModuleHost
{
    /// <summary>Set it before disposing the host of a manager that was replaced: modules get it as their shutdown reason.</summary>
    public bool IsFailingOver { get; set; }

    /// <summary>
    /// For a standby manager: looks for plugins and loads the enabled ones whose manifest sets <c>"standby": "warm"</c>. They have
    /// read-only access to the cluster until <see cref="StartAsync"/> activates them.
    /// </summary>
    public Task StandByAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _registry.IsStandby = true;
        Begin();
        StartLoop();
        return Task.CompletedTask;
    }

    /// <summary>
    /// Looks for plugins and starts the enabled ones; returns while they are starting; see <see cref="WhenSettledAsync"/>.
    /// </summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _registry.IsStandby = false;
        var wasStandby = _subscription is not null;
        if (!wasStandby)
        {
            Begin();
        }
        else
        {
            _registry.Apply();
        }

        _features.Activated?.Invoke();
        _stalls.IsServing = true;
        _commands.IsTakingOver = true;
        _signals.RequestReport();
        if (!wasStandby)
        {
            StartLoop(); // Last: its first turn must find the takeover under way, in order to finish it.
        }

        return Task.CompletedTask;
    }

    /// <summary>Completes when no module that is kept warm is still loading; returns how many are loaded.</summary>
    public async Task<int> WhenWarmAsync(CancellationToken cancellationToken)
    {
        bool IsLoading(ModuleAgent agent) => agent.State is (ModuleState.Discovered or ModuleState.Starting) && _registry.IsKeptWarm(agent);
        await _signals.WhenAsync(() => !_registry.IsFetching && !_modules.All.Any(IsLoading), cancellationToken);
        return _modules.All.Count(static agent => agent.State == ModuleState.Warm);
    }

    /// <summary>The module that handles the command is starting.</summary>
    public bool IsStarting(CommandEntry entry)
    {
        if (entry.Owner == CommandTable.MissingOwner)
        {
            return _commands.IsTakingOver;
        }

        return _modules.Find(entry.Owner) is { } agent && _registry.IsStarting(agent);
    }

    /// <summary>Completes when the command's module has started, or never will.</summary>
    public async Task WhenArrivedAsync(CommandEntry entry, CancellationToken cancellationToken)
    {
        await _signals.WhenAsync(() => Commands.Find(entry.Prefix) is not { } current || !IsStarting(current), cancellationToken);
        if (Commands.Find(entry.Prefix) is null)
        {
            await WhenDescribedAsync(cancellationToken); // The previous manager listed it: it may belong to a disabled module.
        }
    }

    private void Begin()
    {
        _runFolder.RemoveAbandoned((folder, killed) => LeftoversRemoved(_env.Logger, folder, killed));
        _subscription = _env.Backend.Subscribe(_events.Forward);
        _clients.FenceStored();
        _registry.Scan(isFirst: true);
        _loop.Declarations.Synchronize();
    }

    private void StartLoop() =>
        _running = Task.WhenAny(Task.Run(() => _loop.RunAsync(_stalls.OnStall), CancellationToken.None), _stalls.Exit).Unwrap();

    /// <summary>Sets the commands that the monitors advertise to clients, including those of the previous manager.</summary>
    public void SetClusterCommands(CommandTable commands)
    {
        _commands.SetClusterCommands(commands, _modules.Find);
        _signals.RequestReport(); // The list of commands may have changed.
    }

    [LoggerMessage(
        EventId = 4033,
        Level = LogLevel.Information,
        Message = "Killed {Count} processes left behind by a manager that did not shut down cleanly ({Folder})")]
    private static partial void LeftoversRemoved(ILogger logger, string folder, int count);
}
