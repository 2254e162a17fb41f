using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Manager.Hosting;

/// <summary>The module host without the manager's role, for <c>mgrp sidecar</c> and <c>mgrp run</c>.</summary>
public sealed class SidecarHost : IAsyncDisposable
{
    private static readonly TimeSpan FailedStopTimeout = TimeSpan.FromSeconds(30);

    private readonly IClusterSource _source;
    private readonly ManagerBackend _backend;
    private readonly SidecarCommands _commands;
    private readonly ServiceProvider _services;

    private SidecarHost(IClusterSource source, SidecarOptions options, ILoggerFactory loggers)
    {
        var settings = new LocalSettings(new LocalStore(options.StoreDirectory, source.Identity.Fsid), loggers.CreateLogger<SidecarHost>());
        _source = source;
        _commands = new SidecarCommands(source, settings);
        _backend = new ManagerBackend(source.Identity, source.View.State, source.View.Daemons, _commands, TimeProvider.System)
        {
            ActiveCheck = _ => options.StoreDirectory is null
                ? throw new CommandException(Errno.NotSupported, "'mgrp run' exits after one command; use 'mgrp sidecar' or the manager")
                : Task.FromResult<uint?>(settings.Term),
            KeySender = settings,
            Preparation = PrepareAsync,
            PerfQueries = null,
        };
        settings.Load(_backend, options);
        _services = new ServiceCollection()
            .AddSingleton(options.Host with
            {
                IsSidecar = true,
                RunsSchedules = options.StoreDirectory is not null,
                ObservesByDefault = !options.Acts,
                CommandLine = options.CommandLine,
            })
            .AddSingleton<IModuleBackend>(_backend)
            .AddSingleton(TimeProvider.System)
            .AddSingleton(loggers)
            .AddModuleHost()
            .BuildServiceProvider();
        _commands.Host = _services.GetRequiredService<ModuleHost>();
        _commands.Status = new SidecarStatus(_backend, source);
    }

    public ModuleHost Modules => _commands.Host;

    public ClusterIdentity Identity => _source.Identity;

    public CommandTable Commands => _commands.Table;

    /// <summary>The addresses at which modules listen.</summary>
    public IReadOnlyDictionary<string, string> Services => _commands.Status.Services;

    /// <inheritdoc cref="IClusterSource.StaleReason"/>
    public string? StaleReason => _source.StaleReason;

    /// <summary>With a client, it ends only when one of the loops fails.</summary>
    public Task Running => Task.WhenAny(_source.Running, Modules.Running).Unwrap();

    /// <param name="client">It must outlive the result.</param>
    /// <exception cref="CommandException">The key cannot read the maps.</exception>
    /// <exception cref="IOException">The store cannot be used.</exception>
    public static async Task<SidecarHost> StartAsync(
        ClusterClient client, CephConfiguration configuration, SidecarOptions options, ILoggerFactory loggers,
        CancellationToken cancellationToken)
    {
        var view = new ClusterView(configuration.Snapshot.ForDaemon(ManagerKeys.All), TimeProvider.System);
        var query = new ClientCommands(client, view.State).QueryAsync(MetadataQuery.Command("mon", null));
        var facts = ClusterFacts.Read(MetadataQuery.Read("mon", null, await query.WaitAsync(cancellationToken)));
        var identity = new ClusterIdentity(SidecarOptions.ManagerId, client.Monitors.Maps.MonMap!.Fsid, facts.Version, facts.Release);
        var source = new ClientSource(
            client, identity, view, options.StoreDirectory is not null, TimeProvider.System, loggers.CreateLogger<SidecarHost>());
        var host = options.Host with
        {
            Rados = options.Acts ? RadosLogins.Of(configuration) : null, // The host cannot observe what librados does.
            AdviseOnDenial = (plugin, daemonType) => CapsAdvice.For(configuration.Name.ToString(), plugin, daemonType),
        };
        return await StartAsync(source, options with { Host = host }, loggers, cancellationToken);
    }

    public static Task<SidecarHost> StartAsync(
        SavedCluster cluster, SidecarOptions options, ILoggerFactory loggers, CancellationToken cancellationToken) =>
        StartAsync(new FileSource(cluster, TimeProvider.System), options, loggers, cancellationToken);

    /// <summary>Runs only this module. Completes when it has started or failed.</summary>
    public Task RunOnlyAsync(string module, CancellationToken cancellationToken)
    {
        _backend.SetEnabledModules([module]);
        return Modules.WhenSettledAsync(cancellationToken);
    }

    public Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken) =>
        _commands.ExecuteAsync(request, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (Modules.Running.IsFaulted)
        {
            // Whatever has stalled the host may block its stop too, and the process must exit.
            await Task.WhenAny(Task.Run(() => _services.DisposeAsync().AsTask()), Task.Delay(FailedStopTimeout));
        }
        else
        {
            await _services.DisposeAsync();
        }

        await _source.DisposeAsync();
    }

    private static async Task<SidecarHost> StartAsync(
        IClusterSource source, SidecarOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var sidecar = new SidecarHost(source, options, loggers);
        try
        {
            await source.StartAsync(sidecar._backend, cancellationToken);
            await sidecar.Modules.StartAsync(cancellationToken);
            return sidecar;
        }
        catch
        {
            await sidecar.DisposeAsync();
            throw;
        }
    }

    private Task PrepareAsync(string name, CancellationToken cancellationToken) =>
        name is "counters" or "daemon_status" or "modified_config_options" or DaemonStateIndex.HealthMetricsName
            ? throw new ModuleCallException(
                -Errno.NotSupported, $"'{name}' is not available here, because daemons report it only to the active manager")
            : _source.PrepareAsync(name, cancellationToken);
}
