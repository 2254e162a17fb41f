using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Manager.Hosting;

/// <summary>
/// The services of a sidecar. The backend calls the source, the settings and the commands, which all depend on the backend. These three
/// are therefore registered as <see cref="Deferred{T}"/>, and <see cref="SidecarHost"/> creates them before anything starts.
/// </summary>
internal static class SidecarServices
{
    /// <param name="createSource">The container does not dispose the source.</param>
    public static IServiceCollection AddSidecar(
        this IServiceCollection services,
        SidecarOptions options,
        ClusterIdentity identity,
        ClusterView view,
        Func<ManagerBackend, IClusterSource> createSource) => services
        .AddSingleton(options)
        .AddSingleton(TimeProvider.System)
        .AddSingleton(options.Host with
        {
            IsSidecar = true,
            RunsSchedules = options.StoreDirectory is not null,
            ObservesByDefault = !options.Acts,
            Hints = options.Hints,
        })
        .AddSingleton(s => CreateBackend(s, options, identity, view))
        .AddSingleton<IModuleBackend>(static s => s.Get<ManagerBackend>())
        .AddDeferred(s => createSource(s.Get<ManagerBackend>()))
        .AddDeferred(s => new LocalSettings(
            options.StoreDirectory is { } directory ? new StoreDirectory(directory, identity.Fsid).Open() : LocalStore.InMemory(),
            s.Get<ManagerBackend>(), s.Get<ILoggerFactory>().CreateLogger<SidecarHost>()))
        .AddSingleton(s => new SidecarStatus(s.Get<ManagerBackend>(), s.GetDeferred<IClusterSource>(), view.State))
        .AddDeferred(static s => new SidecarCommands(
            s.GetDeferred<IClusterSource>(), s.GetDeferred<LocalSettings>(), s.Get<ModuleHost>(), s.Get<SidecarStatus>()))
        .AddModuleHost();

    public static T GetDeferred<T>(this IServiceProvider services)
        where T : class => services.Get<Deferred<T>>().Value;

    private static IServiceCollection AddDeferred<T>(this IServiceCollection services, Func<IServiceProvider, T> create)
        where T : class => services.AddSingleton(s => new Deferred<T>(() => create(s)));

    private static ManagerBackend CreateBackend(IServiceProvider s, SidecarOptions options, ClusterIdentity identity, ClusterView view)
    {
        var source = s.Get<Deferred<IClusterSource>>();
        var settings = s.Get<Deferred<LocalSettings>>();
        var commands = new DeferredSender<SidecarCommands>(s.Get<Deferred<SidecarCommands>>());
        view.State.Build = CephBuild.Parse(identity.CephVersion);
        return new ManagerBackend(identity, view.State, view.Daemons, commands, TimeProvider.System)
        {
            ActiveCheck = _ => options.StoreDirectory is null
                ? throw new CommandException(Errno.NotSupported, "'mgrp run' exits after one command; use 'mgrp sidecar' or the manager")
                : Task.FromResult<uint?>(settings.Value.Term),
            SessionCheck = () => source.Value.HasMonitorSession,
            AddressSource = () => source.Value.OwnAddress,
            Descriptions = (target, cancellationToken) => source.Value.DescribeCommandsAsync(target, cancellationToken),
            KeySender = new DeferredSender<LocalSettings>(settings),
            Preparation = (name, cancellationToken) => PrepareAsync(source.Value, options, name, cancellationToken),
            PerfQueries = null,
        };
    }

    private static async Task PrepareAsync(IClusterSource source, SidecarOptions options, string name, CancellationToken cancellationToken)
    {
        if (DocumentNames.OnlyInManager.Contains(name))
        {
            throw new ModuleCallException(
                -Errno.NotSupported, $"'{name}' is not available here, because daemons report it only to the active manager");
        }

        using var wait = options.ReportWait?.Invoke(PgDocuments.Names.Contains(name) ? "OSD reports" : $"the cluster's {name}");
        await source.PrepareAsync(name, cancellationToken);
    }
}
