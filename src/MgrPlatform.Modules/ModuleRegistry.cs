using System.Collections.Concurrent;
using System.Collections.Immutable;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Services;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules;

/// <summary>Which modules there are and which are to run: gives each plugin an agent, and tells it what the cluster wants.</summary>
internal sealed partial class ModuleRegistry
{
    private readonly Lock _lock = new();
    private readonly HostContext _context;
    private readonly ConcurrentDictionary<string, ModuleAgent> _agents;
    private readonly HostHealth _health;
    private readonly PluginScanner _scanner;
    private readonly HashSet<string> _logged = new(StringComparer.Ordinal);
    private volatile bool _isStandby;

    /// <param name="agents">Others only read it.</param>
    public ModuleRegistry(HostContext context, ConcurrentDictionary<string, ModuleAgent> agents, PackageMirror mirror, HostHealth health)
    {
        (_context, _agents, _health) = (context, agents, health);
        _scanner = new PluginScanner(context, mirror, AgentFor);
    }

    public bool IsStandby
    {
        get => _isStandby;
        set => _isStandby = value;
    }

    /// <summary>The package of an enabled module is on its way.</summary>
    public bool IsFetching => _scanner.Coming.Overlaps(_context.Backend.EnabledModules);

    public bool IsKeptWarm(ModuleAgent agent) => agent.Plugin is { Problem: null, Manifest.IsWarm: true } && IsWanted(agent);

    /// <summary>Behind a load balancer operators switch that off: only the active manager is to answer.</summary>
    private bool IsServedOnStandby(ModuleAgent agent) => agent.Plugin is { ServesStandby: true } && IsWanted(agent)
        && _context.Backend.FindCephOption("mgr_standby_modules")?.ToString() != "false";

    /// <summary>It is enabled, and its agent has not heard yet.</summary>
    public bool IsAboutToStart(ModuleAgent agent) => !IsStandby && agent.State == ModuleState.Disabled && IsWanted(agent);

    /// <inheritdoc cref="PluginScanner.LoadOf"/>
    public Task<string?> LoadOf(string module) => _scanner.LoadOf(module);

    /// <inheritdoc cref="PluginScanner.Scan"/>
    public void Scan(bool isFirst, string? atOnce = null)
    {
        lock (_lock)
        {
            _scanner.Scan(isFirst, atOnce);
            Apply();
        }
    }

    /// <summary>Starts what the cluster wants and stops what it does not; each module alone.</summary>
    public void Apply()
    {
        lock (_lock)
        {
            _scanner.FollowPackages();
            NoteMissing([.. _context.Backend.EnabledModules.Where(name => !_scanner.Has(name) && !_scanner.Coming.Contains(name))]);
            foreach (var agent in _agents.Values)
            {
                var isOff = agent.State is ModuleState.Disabled or ModuleState.Draining;
                var isDown = isOff || agent.State == ModuleState.Discovered;
                ModuleInput? input = !IsWanted(agent) ? (isOff ? null : new ModuleInput.Disabled())
                    : !IsStandby && (isDown || agent.IsStandby) ? new ModuleInput.Enabled()
                    : IsStandby && isDown && IsKeptWarm(agent) ? new ModuleInput.Warmed()
                    : IsStandby && isDown && IsServedOnStandby(agent) ? new ModuleInput.StandbyServed()
                    : agent.ServesStandby && !IsServedOnStandby(agent) ? new ModuleInput.Disabled()
                    : null;
                if (input is not null)
                {
                    agent.Post(input);
                }
            }
        }
    }

    /// <summary>Ends the agents whose folder is gone and whose module has stopped.</summary>
    public async Task ForgetGoneAsync()
    {
        List<ModuleAgent> gone;
        lock (_lock)
        {
            gone = [.. _agents.Values.Where(static agent => agent is { Plugin: null, State: ModuleState.Disabled })];
            foreach (var agent in gone)
            {
                _context.Commands.ForgetCommands(agent);
                _agents.TryRemove(agent.Name, out _);
                _health.MarkChanged();
            }
        }

        foreach (var agent in gone)
        {
            await agent.DisposeAsync();
        }
    }

    // A host that skips nothing keeps an agent without a folder, which says so.
    private bool IsWanted(ModuleAgent agent) => _context.Backend.EnabledModules.Contains(agent.Name)
        && (agent.Plugin is not null || (!_context.Options.SkipsMissing && agent.Declarations == ModuleDeclarations.None));

    private void NoteMissing(string[] absent)
    {
        foreach (var name in absent)
        {
            if (!_context.Options.SkipsMissing)
            {
                AgentFor(name);
            }
            else if (_logged.Add(name))
            {
                PluginMissing(_context.Logger, name);
            }
        }

        if (_context.Options is { SkipsMissing: true, IsMissed: { } isMissed })
        {
            var missing = absent.Where(isMissed).ToImmutableSortedSet(StringComparer.Ordinal);
            _health.MissingOfCeph = [.. absent.Except(missing).Except(_context.Options.Dispensable)];
            if (!missing.SetEquals(_context.Commands.Missing))
            {
                _context.Commands.Missing = missing;
                _health.MarkChanged(); // The list of commands is another one.
            }
        }
    }

    private ModuleAgent AgentFor(string name) => _agents.GetOrAdd(name, key =>
    {
        _health.MarkChanged(); // On a standby its state may never change.
        return new ModuleAgent(key, _context);
    });

    [LoggerMessage(
        EventId = 4034,
        Level = LogLevel.Information,
        Message = "Module {Plugin} is enabled but was not found in any plugin path, so it does not run on this manager")]
    private static partial void PluginMissing(ILogger logger, string plugin);
}
