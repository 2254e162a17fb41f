using MgrPlatform.Client.Daemons;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Hosting;

/// <summary>The services of one term. Each term is a scope.</summary>
internal static class TermServices
{
    public static IServiceCollection AddTerm(this IServiceCollection services) =>
        services.AddModuleHost().AddBackend().AddServer().AddLoop();

    /// <summary>The term owns its scope, because it must still follow the monitors while the modules stop.</summary>
    public static ActiveTerm Open(AsyncServiceScope scope)
    {
        // A scope disposes its services in reverse order of creation, so the backend's clients outlive the module host.
        var s = scope.ServiceProvider;
        var backend = s.Get<ManagerBackend>();
        var host = s.Get<ModuleHost>();

        var inputs = s.Get<InputQueue<TermInput>>();
        s.Get<DaemonStateIndex>().Queries.Changed += () => inputs.Post(new TermInput.QueriesChanged());

        var state = s.Get<ClusterState>();
        state.SetAddresses([s.Get<MonitorConnector>().Place.Address.ToString()]); // Modules that serve on a standby listen there.
        var statistics = s.Get<TermStatistics>();
        s.Get<ManagerOptions>().DataSource.PublishIn(state);
        var term = new ActiveTerm(
            scope, backend, host, s.Get<TermFence>(), statistics, s.Get<TermSubscriptions>(), s.Get<TermServer>(), s.Get<TermLoop>(),
            s.Get<CommandLearner>());

        // A module may send its first command while it stops, when the scope no longer resolves services.
        _ = s.GetDeferred<CommandDispatcher>();
        return term;
    }

    private static IServiceCollection AddBackend(this IServiceCollection services) => services
        .AddScoped(static s => TermOptions.Host(s.Get<ManagerOptions>()))
        .AddScoped(static s => s.Get<ManagerDaemon>().CreateFence())
        .AddScoped(static s => new DaemonClient(s.Get<MonitorClient>(), s.Get<MessengerEndpoint>(), s.Get<TimeProvider>()))
        .AddScoped(static _ => new ServiceRegistry())
        .AddScoped(static s => new DaemonStateIndex(s.Get<ServiceRegistry>()))
        .AddScoped(static s =>
            new ClusterState(s.Get<RunningOptions>()) { Build = CephBuild.Parse(s.Get<MonitorConnector>().Facts.Version) })
        .AddScoped(static s => new ClusterCommands(
            s.Get<MonitorClient>(), s.Get<DaemonClient>(), s.Get<ClusterState>(), s.Get<TermFence>()))
        .AddScoped(static s => new Deferred<CommandDispatcher>(() => s.Get<TermServer>().Commands.Dispatcher))
        .AddScoped(static s => new TermSender(s.Get<ClusterCommands>(), s.Get<Deferred<CommandDispatcher>>()))
        .AddScoped(static s => new DescriptionCache(
            s.Get<ClusterCommands>().SendAsync, new TargetVersions(s.Get<ClusterState>()).Find, s.Get<MonitorClient>().HasSession,
            s.Get<TimeProvider>()))
        .AddScoped(static s => new ManagerBackend(
            s.Get<MonitorConnector>().Identity, s.Get<ClusterState>(), s.Get<DaemonStateIndex>(), s.Get<TermSender>(),
            s.Get<TimeProvider>())
        {
            ActiveCheck = s.Get<TermFence>().ConfirmActiveAsync,
            SessionCheck = s.Get<MonitorClient>().HasSession,
            AddressSource = s.Get<MonitorClient>().FindOwnAddress,
            Descriptions = s.Get<DescriptionCache>().FindAsync,
            Preparation = new MonitorProbeDocument(s.Get<ClusterState>(), s.Get<MonitorClient>().ProbeAsync).PrepareAsync,
        })
        .AddScoped<IModuleBackend>(static s => s.Get<ManagerBackend>());

    private static IServiceCollection AddServer(this IServiceCollection services) => services
        .AddScoped(static s => new TermStatistics(
            s.Get<ManagerOptions>(), s.Get<ClusterState>(), s.Get<ManagerBackend>(), s.Get<InputQueue<TermInput>>()))
        .AddScoped(static s => new TermListener(
            s.Get<MonitorConnector>().Place, s.Get<MonitorClient>(), s.Get<RunningOptions>(), s.Get<ClusterState>()))
        .AddScoped(static s => new TermServer(
            s.Get<ManagerOptions>(), s.Get<DaemonStateIndex>(), s.Get<TermStatistics>(), s.Get<ManagerBackend>(), s.Get<TermListener>(),
            server => CreateCommands(s, server), s.Get<ILoggerFactory>()))
        .AddScoped(static s => new CommandLearner(
            s.Get<MonitorClient>(), s.Get<ModuleHost>(), s.Get<DescriptionCache>(), s.Get<TimeProvider>(), s.Logger(), s.Stopping()));

    private static IServiceCollection AddLoop(this IServiceCollection services) => services
        .AddScoped(static _ => TermQueue.Create())
        .AddScoped(static _ => new TermCancellation())
        .AddScoped(static s => new TickTimer(
            s.Get<InputQueue<TermInput>>(), TermOptions.TickPeriod(s.Get<RunningOptions>().Current), s.Get<TimeProvider>()))
        .AddScoped(static s => new TermSubscriptions(
            s.Get<MonitorClient>(), s.Get<RunningOptions>(), s.Get<ManagerBackend>().Keys, s.Get<InputQueue<TermInput>>(),
            s.Get<ManagerOptions>(), s.Logger()))
        .AddScoped(static s => new DaemonRoster(s.Get<DaemonStateIndex>(), s.Get<ClusterState>(), s.Get<ManagerBackend>(), s.Logger()))
        .AddScoped(static s => new MetadataFetcher(
            s.Get<MonitorClient>(), s.Get<DaemonStateIndex>(), s.Get<InputQueue<TermInput>>(), s.Logger(), s.Stopping()))
        .AddScoped(static s => new MonitorWatch(s.Get<ClusterState>(), s.Get<ManagerBackend>().Apply, s.Logger()))
        .AddScoped(static s => new MapFollower(
            s.Get<MonitorClient>(), s.Get<ManagerBackend>(), s.Get<TermStatistics>(), s.Get<ServiceRegistry>(), s.Get<DaemonRoster>(),
            s.Get<MetadataFetcher>(), s.Get<MonitorWatch>(), s.Get<TermSubscriptions>()))
        .AddScoped(static s => new CounterSampler(
            s.Get<TermServer>(), s.Get<ModuleHost>(), s.Get<DaemonStateIndex>(), s.Get<ClusterState>(),
            s.Get<ManagerBackend>().Identity.ManagerId))
        .AddScoped(static s => new OptionLearner(
            s.Get<RunningOptions>(), s.Get<ManagerOptions>().StateDirectory, s.Get<ClusterCommands>().SendOwnAsync, s.Logger()))
        .AddScoped(static s => new MonitorReporter(
            s.Get<MonitorClient>(), s.Get<ManagerBackend>(), s.Get<ClusterState>(), s.Get<DaemonStateIndex>(), s.Get<ServiceRegistry>(),
            s.Logger())
        {
            PgClock = s.Get<ManagerOptions>().PgClock,
        })
        .AddScoped(static s =>
            new PoolSteering(s.Get<ClusterCommands>().SendOwnAsync, s.Get<ILoggerFactory>().CreateLogger<PoolSteering>()))
        .AddScoped(static s => new MonitorUpdates(
            s.Get<OptionLearner>(), s.Get<MonitorReporter>(), s.Get<PoolSteering>(), s.Get<ClusterState>(), s.Get<DaemonStateIndex>(),
            s.Stopping()))
        .AddScoped(static s => new TermTick(
            s.Get<DaemonRoster>(), s.Get<TermStatistics>(), s.Get<TermServer>(), s.Get<MonitorWatch>(), s.Get<MetadataFetcher>(),
            s.Get<CounterSampler>(), s.Get<MonitorUpdates>()))
        .AddScoped(static s => new TermLoop(
            s.Get<InputQueue<TermInput>>(), s.Get<TickTimer>(), s.Get<TermCancellation>(), s.Get<ClusterState>(), s.Get<MapFollower>(),
            s.Get<MetadataFetcher>(), s.Get<TermServer>(), s.Get<TermTick>(), s.Get<TimeProvider>()));

    private static TermCommands CreateCommands(IServiceProvider s, DaemonServer server)
    {
        var options = s.Get<ManagerOptions>();
        var sender = s.Get<ClusterCommands>();
        var sources = new BuiltInSources(options, s.Get<ClusterState>(), s.Get<DaemonStateIndex>(), s.Get<ServiceRegistry>(), server);
        var executor = new BuiltInCommandExecutor(
            s.Get<TermStatistics>().Documents, sources.ContextFor, sources.ConnectionsOf, sender.SendOrdersAsync,
            sender.SendForClientAsync, new MonitorOptionFetcher(s.Get<DaemonClient>()).FetchAsync)
        {
            ScrubOrderSent = options.ScrubOrderSent,
        };
        var dispatcher = new CommandDispatcher(s.Get<ModuleHost>(), executor, options.CommandTimeout, options.Time);
        return new TermCommands(dispatcher, s.Get<ManagerDaemon>().TellCommands, sender, s.Get<ManagerBackend>().Identity);
    }

    /// <summary>The parts of a term log under one category.</summary>
    private static ILogger<ActiveTerm> Logger(this IServiceProvider services) => services.Get<ILoggerFactory>().CreateLogger<ActiveTerm>();

    private static CancellationToken Stopping(this IServiceProvider services) => services.Get<TermCancellation>().Token;
}
