using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Hosting;

/// <summary>
/// Runs the modules of a manager: finds their plugins, keeps the enabled ones running, routes commands and notifications to them, and
/// replaces them live. It knows the cluster only as an <see cref="IModuleBackend"/>.
/// </summary>
public sealed partial class ModuleHost : IAsyncDisposable
{
    private readonly HostEnvironment _env;
    private readonly FeatureRegistry _features;
    private readonly ModuleDirectory _modules;
    private readonly ModuleRegistry _registry;
    private readonly ModuleCommandTable _commands;
    private readonly CommandRouter _router;
    private readonly EventForwarder _events;
    private readonly HostSignals _signals;
    private readonly HostLoop _loop;
    private readonly RunFolder _runFolder;
    private readonly ModuleClients _clients;
    private readonly StallPolicy _stalls;
    private Task? _stopped;
    private IDisposable? _subscription;
    private Task _running = Task.CompletedTask;

    internal ModuleHost(
        HostEnvironment env, IEnumerable<Action<FeatureRegistry>> registrations, FeatureRegistry features, ModuleDirectory modules,
        ModuleRegistry registry, ModuleCommandTable commands, CommandRouter router, EventForwarder events,
        HostSignals signals, RunFolder runFolder, ModuleClients clients)
    {
        _env = env;
        _features = features;
        _modules = modules;
        _registry = registry;
        _commands = commands;
        _router = router;
        _events = events;
        _signals = signals;
        _runFolder = runFolder;
        _clients = clients;
        _loop = new HostLoop(env, features, modules, registry, commands, signals);
        _stalls = new StallPolicy(env, modules);
        foreach (var register in registrations)
        {
            register(features);
        }

        features.ModuleChanged += OnModuleChanged;
    }

    /// <summary>Raised on the module's own loop for every state change. Handlers must return quickly.</summary>
    public event Action<ModuleStatus>? ModuleChanged;

    /// <summary>The host's own commands and those of all modules.</summary>
    public CommandTable Commands => _commands.Table;

    /// <summary>Every module that is enabled or was found, sorted by name.</summary>
    public IReadOnlyList<ModuleStatus> Modules => [.. _modules.All.Select(static agent => agent.Status())];

    public ModuleHostOptions Options => _env.Options;

    /// <summary>The loop that supervises the modules. It ends early only if it fails or stalls, and the process must then exit.</summary>
    public Task Running => _running;

    /// <summary>Completes when no enabled module is still starting: each runs, or has failed, or cannot run here.</summary>
    public async Task WhenSettledAsync(CancellationToken cancellationToken)
    {
        await _signals.WhenAsync(_loop.AreModulesSettled, cancellationToken);
        _loop.FinishTakeover();
        _loop.Reports.ReportModules(); // The caller may set a module's option next, so the cluster must know it.
    }

    /// <summary>Carries out a command of the host or of a module.</summary>
    public Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken) =>
        ExecuteAsync(Commands.Find(request.Prefix), request, cancellationToken);

    /// <inheritdoc cref="CommandRouter.ExecuteAsync"/>
    public Task<CommandResult> ExecuteAsync(CommandEntry? entry, CommandRequest request, CancellationToken cancellationToken) =>
        _router.ExecuteAsync(entry, request, cancellationToken);

    /// <inheritdoc cref="ModuleRegistry.ReloadAsync"/>
    public Task<string?> ReloadAsync(string module, CancellationToken cancellationToken) =>
        _registry.ReloadAsync(module, cancellationToken);

    /// <inheritdoc cref="FeatureRegistry.FindDocument"/>
    public Document? FindDocument(string name) => _features.FindDocument(_env.Backend, name);

    /// <summary>Stops the modules. The host's scope calls this before it disposes the services that the host depends on.</summary>
    public ValueTask DisposeAsync() => new(_stopped ??= StopAsync());

    internal ModuleAgent? FindAgent(string name) => _modules.Find(name);

    private async Task StopAsync()
    {
        _stalls.IsServing = false;
        await _signals.StopAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // The caller has already observed its exception.
        await Task.WhenAll([_loop.Disabled.WhenIdle, .. _features.BeforeDrain.Select(static finish => finish())])
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var agent in _modules.All)
        {
            agent.Post(new ModuleInput.Stop(IsFailingOver));
        }

        // Each agent bounds its own stop: drain, shutdown, kill.
        using var limit = new CancellationTokenSource(_env.Options.DrainTimeout + TimeSpan.FromSeconds(30), _env.Time);
        await _signals.WhenAsync(() => _modules.All.All(static agent => agent.State == ModuleState.Stopped), limit.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _subscription?.Dispose(); // Not earlier: a module that saves its state needs the echoes of its writes.
        foreach (var flush in Enumerable.Reverse(_features.AfterDrain))
        {
            await flush();
        }

        foreach (var agent in _modules.All)
        {
            await agent.DisposeAsync();
        }
    }

    private void OnModuleChanged(ModuleAgent agent)
    {
        _signals.SignalChange();
        _signals.RequestReport();
        ModuleChanged?.Invoke(agent.Status());
    }
}
