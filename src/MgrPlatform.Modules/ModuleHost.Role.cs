using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Modules;

/// <summary>Standing by and being active: which modules run, which are kept warm.</summary>
public sealed partial class ModuleHost
{
    /// <summary>Set it before disposing the host of a manager that was replaced: modules get it as their shutdown reason.</summary>
    public bool IsFailingOver { get; set; }

    /// <summary>
    /// For a manager that stands by: looks for plugins and loads the enabled ones whose manifest says <c>"standby": "warm"</c>. They may
    /// look at the cluster and change nothing, until <see cref="StartAsync"/> puts them in charge.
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
    /// Looks for plugins and starts the enabled ones; returns when they are on their way, see <see cref="WhenSettledAsync"/>.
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

        _context.Commands.IsTakingOver = true;
        _health.MarkChanged();
        _wake.Writer.TryWrite(true);
        if (!wasStandby)
        {
            StartLoop(); // Last: its first turn must find the takeover under way, in order to finish it.
        }

        return Task.CompletedTask;
    }

    /// <summary>Completes when no module that is kept warm is still loading; tells how many are loaded.</summary>
    public async Task<int> WhenWarmAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (!_registry.IsFetching && !_agents.Values.Any(
                agent => agent.State is (ModuleState.Discovered or ModuleState.Starting) && _registry.IsKeptWarm(agent)))
            {
                return _agents.Values.Count(static agent => agent.State == ModuleState.Warm);
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>The module that handles the command is starting.</summary>
    public bool IsOnItsWay(CommandEntry entry)
    {
        if (entry.Owner == CommandTable.MissingOwner)
        {
            return _context.Commands.IsTakingOver;
        }

        return _agents.TryGetValue(entry.Owner, out var agent) && agent is { Current: null, IsAttaching: false }
            && (_registry.IsAboutToStart(agent) || agent.State is ModuleState.Discovered or ModuleState.Starting);
    }

    /// <summary>Completes when the command's module has come up, or never will.</summary>
    public async Task WhenArrivedAsync(CommandEntry entry, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (Commands.Find(entry.Prefix) is not { } current)
            {
                await WhenDescribedAsync(cancellationToken); // The previous manager listed it: it may belong to a disabled module.
                return;
            }

            if (!IsOnItsWay(current))
            {
                return;
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    // In this order: a module that goes from disabled to starting between the two checks must fail one of them.
    private bool AreModulesSettled() =>
        !_registry.IsFetching && _agents.Values.All(agent => !_registry.IsAboutToStart(agent) && agent.IsSettled);

    private void FinishTakeover()
    {
        if (_context.Commands.IsTakingOver)
        {
            _context.Commands.IsTakingOver = false;
            _health.MarkChanged(); // The list of commands has changed.
            SignalChange();
        }
    }

    private void Begin()
    {
        _runFolder.RemoveAbandoned((folder, killed) => Log.LeftoversRemoved(_context.Logger, folder, killed));
        _subscription = _context.Backend.Subscribe(_events.Forward);
        _registry.Scan(isFirst: true);
    }

    private void StartLoop() => _loop = Task.Run(RunAsync, CancellationToken.None);

    /// <summary>Tells the host what the cluster's monitors describe to clients, this manager's predecessor's commands included.</summary>
    public void SetClusterCommands(CommandTable commands)
    {
        _context.Commands.SetClusterCommands(commands, _context.FindModule);
        _health.MarkChanged(); // The list of commands may have changed.
        _wake.Writer.TryWrite(true);
    }

    private string MissingModule(string command) =>
        $"no module on mgr.{_context.Backend.Identity.ManagerId} has the command '{command}'. Enabled but missing: "
            + $"{string.Join(", ", _context.Commands.Missing)}. See 'ceph health detail' for the remedy";
}
