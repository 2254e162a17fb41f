using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Dispatch;

/// <summary>Tracks the available and enabled modules. Gives each plugin an agent and passes it the desired state.</summary>
internal sealed partial class ModuleRegistry(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleCommandTable commands, AgentFactory agents,
    HostSignals signals, BuildInputs inputs)
{
    private readonly Lock _lock = new();
    private readonly HashSet<string> _logged = new(StringComparer.Ordinal);
    private volatile bool _isStandby;

    private PluginScanner Scanner => field ?? LazyInitializer.EnsureInitialized(ref field, () => new(env, features, inputs, AgentFor));

    /// <summary>Ceph's modules that the cluster has enabled and that no plugin path has.</summary>
    public string[] MissingOfCeph { get; private set; } = [];

    public bool IsStandby
    {
        get => _isStandby;
        set => _isStandby = value;
    }

    /// <summary>The package of an enabled module is being fetched.</summary>
    public bool IsFetching => Scanner.Coming.Overlaps(env.Backend.EnabledModules);

    /// <inheritdoc cref="PluginScanner.NeedsScans"/>
    public bool NeedsScans => Scanner.NeedsScans;

    public bool IsKeptWarm(ModuleAgent agent) =>
        agent.Plugin is { Problem: null, Manifest.IsWarm: true } && IsWanted(agent) && !IsDeferred(agent);

    /// <summary>It is enabled, and its agent has not been notified yet.</summary>
    public bool IsAboutToStart(ModuleAgent agent) => !IsStandby && agent.State == ModuleState.Disabled && IsWanted(agent);

    /// <summary>It has no run yet, and one is on its way.</summary>
    public bool IsStarting(ModuleAgent agent) => agent is { Current: null, MayTakeLong: false }
        && (IsAboutToStart(agent) || agent.State is ModuleState.Discovered or ModuleState.Starting);

    /// <summary>Completes when the module has started or failed, or after its start timeout.</summary>
    public async Task WaitForStartAsync(ModuleAgent agent, CancellationToken cancellationToken)
    {
        if (IsStarting(agent) && agent.Plugin is { } plugin)
        {
            using var timeout = new CancellationTokenSource(plugin.Limits.StartTimeout, env.Time);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, signals.Stopping, cancellationToken);
            await signals.WhenAsync(() => !IsStarting(agent), limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Loads a changed package now. Returns null when its code runs, or else the reason why it does not.</summary>
    public Task<string?> FollowPackagesAsync(string module, CancellationToken cancellationToken)
    {
        Apply();
        return Scanner.LoadOf(module).WaitAsync(cancellationToken);
    }

    /// <summary>Reloads a module's code from disk. Returns null when the new code runs, or else the reason why it does not.</summary>
    public async Task<string?> ReloadAsync(string module, CancellationToken cancellationToken)
    {
        Scan(isFirst: false, atOnce: module);
        return modules.Find(module) is { } agent
            ? await agent.ReloadAsync(cancellationToken)
            : $"there is no module '{module}'";
    }

    /// <inheritdoc cref="PluginScanner.Scan"/>
    public void Scan(bool isFirst, string? atOnce = null)
    {
        lock (_lock)
        {
            Scanner.Scan(isFirst, atOnce);
            Apply();
        }
    }

    /// <summary>Starts the enabled modules and stops the others, each independently.</summary>
    public void Apply()
    {
        lock (_lock)
        {
            Scanner.FollowPackages();
            NoteMissing([.. env.Backend.EnabledModules.Where(name => !Scanner.Has(name) && !Scanner.Coming.Contains(name))]);
            foreach (var agent in modules.All)
            {
                if (NextInputFor(agent) is { } input)
                {
                    agent.Post(input);
                }
            }
        }
    }

    /// <summary>Disposes the agents of stopped modules whose directory was removed.</summary>
    public async Task ForgetGoneAsync()
    {
        List<ModuleAgent> gone;
        lock (_lock)
        {
            gone = [.. modules.All.Where(static agent => agent is { Plugin: null, State: ModuleState.Disabled })];
            foreach (var agent in gone)
            {
                commands.ForgetCommands(agent);
                modules.Remove(agent);
                signals.RequestReport();
            }
        }

        foreach (var agent in gone)
        {
            await agent.DisposeAsync();
        }
    }

    /// <summary>The input that moves a module towards the state that it should have; null if it needs none.</summary>
    private ModuleInput? NextInputFor(ModuleAgent agent)
    {
        var snapshot = agent.Snapshot;
        if (!IsWanted(agent))
        {
            // A missing file is not an operator's decision, and 'disable' would make the module undo its changes.
            var isMissing = env.Backend.EnabledModules.Contains(agent.Name) && !Scanner.WasRemoved(agent.Name);
            if (isMissing && snapshot.Role != ModuleRole.None)
            {
                return new ModuleInput.Unload("its files are missing");
            }

            return snapshot.State is ModuleState.Disabled or ModuleState.Draining ? null : new ModuleInput.Disabled();
        }

        var role = IsStandby ? StandbyRoleOf(agent) : ModuleRole.Active;
        return role switch
        {
            _ when role == snapshot.Role => null,
            ModuleRole.Active => new ModuleInput.Enabled(),
            _ when snapshot.Role != ModuleRole.None => ModuleInput.Unload.OtherStandbyMode,
            ModuleRole.Warm => new ModuleInput.Warmed(),
            _ => new ModuleInput.StandbyServed(),
        };
    }

    private ModuleRole StandbyRoleOf(ModuleAgent agent)
    {
        // A manifest that cannot be read changes nothing.
        var role = agent.Plugin is { Problem: null } plugin ? ModuleAgent.StandbyRoleOf(plugin) : agent.Snapshot.Role;

        // Operators disable this behind a load balancer, where only the active manager should respond.
        var isOff = role == ModuleRole.ServesStandby && env.Backend.FindCephOption("mgr_standby_modules")?.ToString() == "false";
        return isOff || (role == ModuleRole.Warm && IsDeferred(agent)) ? ModuleRole.None : role;
    }

    private bool IsDeferred(ModuleAgent agent) => env.Options.DefersBundled && agent.Plugin is { IsBundled: true };

    // A host that skips nothing keeps an agent without a folder, which reports the folder as missing.
    private bool IsWanted(ModuleAgent agent) => env.Backend.EnabledModules.Contains(agent.Name)
        && (agent.Plugin is not null || (!env.Options.SkipsMissing && agent.Declarations == ModuleDeclarations.None));

    private void NoteMissing(string[] absent)
    {
        foreach (var name in absent)
        {
            if (!env.Options.SkipsMissing)
            {
                AgentFor(name);
            }
            else if (_logged.Add(name))
            {
                PluginMissing(env.Logger, name);
            }
        }

        if (env.Options is { SkipsMissing: true, IsMissed: { } isMissed })
        {
            var missing = absent.Where(isMissed).ToImmutableSortedSet(StringComparer.Ordinal);
            MissingOfCeph = [.. absent.Except(missing).Except(env.Options.Dispensable)];
            if (!missing.SetEquals(commands.Missing))
            {
                commands.Missing = missing;
                signals.RequestReport(); // The list of commands is another one.
            }
        }
    }

    private ModuleAgent AgentFor(string name)
    {
        if (modules.Find(name) is not { } agent)
        {
            modules.Add(agent = agents.Create(name));
            signals.RequestReport(); // On a standby its state may never change.
        }

        return agent;
    }

    [LoggerMessage(
        EventId = 4034,
        Level = LogLevel.Information,
        Message = "Module {Plugin} is enabled but was not found in any plugin path, so it does not run on this manager")]
    private static partial void PluginMissing(ILogger logger, string plugin);
}
