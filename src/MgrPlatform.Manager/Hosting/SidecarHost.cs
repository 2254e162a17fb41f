using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Threading;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Hosting;

/// <summary>The module host without the manager's role, for <c>mgrp sidecar</c> and <c>mgrp run</c>.</summary>
public sealed class SidecarHost : IAsyncDisposable
{
    private static readonly TimeSpan FailedStopTimeout = TimeSpan.FromSeconds(30);

    private readonly ServiceProvider _services;
    private readonly ManagerBackend _backend;
    private readonly IClusterSource _source;
    private readonly LocalSettings _settings;
    private readonly SidecarCommands _commands;
    private readonly SidecarStatus _status;

    private SidecarHost(ServiceProvider services)
    {
        _services = services;
        _backend = services.Get<ManagerBackend>();
        _source = services.GetDeferred<IClusterSource>();
        _settings = services.GetDeferred<LocalSettings>();
        _settings.Load(services.Get<SidecarOptions>()); // Before the module host reads the settings.
        Modules = services.Get<ModuleHost>();
        _status = services.Get<SidecarStatus>();
        _commands = services.GetDeferred<SidecarCommands>();
    }

    public ModuleHost Modules { get; }

    public StateAccess StateAccess => _services.Get<StateAccess>();

    public ClusterIdentity Identity => _backend.Identity;

    public CommandTable Commands => _commands.Table;

    /// <summary>The addresses at which modules listen.</summary>
    public IReadOnlyDictionary<string, string> Services => _status.Services;

    /// <inheritdoc cref="IClusterSource.StaleReason"/>
    public string? StaleReason => _source.StaleReason;

    /// <summary>With a client, it completes only when one of the loops fails.</summary>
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
        var host = options.Host with
        {
            Rados = RadosLogins.Of(configuration),
            AdviseOnDenial = (plugin, daemonType) => CapsAdvice.For(configuration.Name.ToString(), plugin, daemonType),
        };
        var services = new ServiceCollection()
            .AddSingleton(loggers)
            .AddSidecar(options with { Host = host }, identity, view, backend => new ClientSource(
                client, backend, view, options.StoreDirectory is not null, TimeProvider.System, loggers.CreateLogger<SidecarHost>()));
        return await StartAsync(services, cancellationToken);
    }

    public static Task<SidecarHost> StartAsync(
        SavedCluster cluster, SidecarOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var view = new ClusterView(new ConfigSnapshot(ManagerKeys.All), TimeProvider.System);
        var services = new ServiceCollection()
            .AddSingleton(loggers)
            .AddSidecar(options, FileSource.IdentityOf(cluster), view, backend => new FileSource(cluster, backend, view));
        return StartAsync(services, cancellationToken);
    }

    /// <summary>For a cluster whose monitors accept no client. Modules can read only <c>mon_probe</c>.</summary>
    public static Task<SidecarHost> StartAsync(
        QuorumProbe probe, SidecarOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var view = new ClusterView(new ConfigSnapshot(ManagerKeys.All), TimeProvider.System);
        var identity = new ClusterIdentity(
            SidecarOptions.ManagerId, Guid.Empty, ClusterFacts.Unknown.Version, ClusterFacts.Unknown.Release);
        var services = new ServiceCollection()
            .AddSingleton(loggers)
            .AddSidecar(options, identity, view, _ => new UnreachableSource(probe, view));
        return StartAsync(services, cancellationToken);
    }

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
            await Task.Run(StopAsync).CompletesWithinAsync(FailedStopTimeout);
        }
        else
        {
            await StopAsync();
        }

        await _source.DisposeAsync();
    }

    private async Task StopAsync()
    {
        await using (_settings)
        {
            await _services.DisposeAsync(); // Modules write to the store while they stop.
        }
    }

    private static async Task<SidecarHost> StartAsync(IServiceCollection services, CancellationToken cancellationToken)
    {
        var sidecar = new SidecarHost(services.BuildServiceProvider());
        try
        {
            await sidecar._source.StartAsync(cancellationToken);
            if (sidecar._services.Get<SidecarOptions>() is { Acts: true } or { StoreDirectory: not null })
            {
                // A sidecar's first change may come during an outage, and 'mgrp run' may exit without waiting for a change's reply.
                await sidecar._source.DescribeCommandsAsync(DescriptionCache.Monitors, cancellationToken);
            }

            await sidecar.Modules.StartAsync(cancellationToken);
            return sidecar;
        }
        catch
        {
            await sidecar.DisposeAsync();
            throw;
        }
    }
}
