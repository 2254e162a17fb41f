using MgrPlatform.Client.Monitors;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Threading;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Manager.Hosting;

/// <summary>The services of a manager. They are registered with factories, which need no reflection under NativeAOT.</summary>
internal static class ManagerServices
{
    // The manager's own connections are lossy, so a tick sends no acknowledgements. It only checks timeouts of several seconds.
    private static readonly MessengerOptions Outgoing = MessengerOptions.Default with { Tick = AlignedTimers.IdlePeriod };

    public static IServiceCollection AddManager(this IServiceCollection services, ManagerOptions options, ConfigSnapshot config) => services
        .AddSingleton(options)
        .AddSingleton(options.Time)
        .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>)) // Silences the generic host, which would log the errors that it throws.
        .AddSingleton(_ => new RunningOptions(config.With(OptionLearner.Recall(options.StateDirectory) ?? config.Schema)))
        .AddSingleton(s => new MessengerEndpoint(
            new LocalEntity(EntityType.Manager, EntityAddressVector.Empty, MessengerEndpoint.NewNonce(), Supported: Features.Client),
            Outgoing, options.Transport, options.Time, s.Get<ILoggerFactory>().CreateLogger<MessengerEndpoint>()))
        .AddSingleton(s => new MonitorClient(
            s.Get<MonitorClientOptions>(), s.Get<MessengerEndpoint>(), options.Time, s.Get<ILoggerFactory>().CreateLogger<MonitorClient>()))
        .AddSingleton(s => new MonitorConnector(options, s.Get<MonitorClient>()))
        .AddSingleton<IHostLifetime>(static s => s.Get<MonitorConnector>())
        .AddSingleton(s => new StandbySession(options, s.Get<MonitorClient>(), s.Get<MessengerEndpoint>(), s.Get<ILoggerFactory>()))
        .AddSingleton(s => new ManagerDaemon(
            options, s.Get<MonitorConnector>(), s.Get<MonitorClient>(), s.Get<RunningOptions>(),
            () => TermServices.Open(s.CreateAsyncScope()), s.Get<StandbySession>(), s.Get<ILoggerFactory>()))
        .AddHostedService(static s => s.Get<ManagerDaemon>());

    public static T Get<T>(this IServiceProvider services)
        where T : notnull => services.GetRequiredService<T>();
}
