using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk;

/// <summary>
/// The base class of a module. Derive one public class from it, and mark its commands with <see cref="ModuleCommandAttribute"/>. The
/// constructor must not start any work, because the old code is still active during a reload.
/// <para>The constructor can take <see cref="ModuleHost"/>, <c>ILogger&lt;T&gt;</c>, <c>TimeProvider</c>, and the services that the class
/// registers in <c>public static void ConfigureServices(IServiceCollection services)</c>. They are disposed when the run ends.</para>
/// </summary>
public abstract class MgrModule
{
    private ModuleHost? _host;
    private ILogger? _log;

    /// <summary>Gives access to the manager and the cluster.</summary>
    /// <exception cref="InvalidOperationException">The property is read in the constructor.</exception>
    public ModuleHost Host => _host ?? throw NotYet(nameof(Host));

    /// <summary>The module's logger. <c>module logs NAME</c> shows its output.</summary>
    /// <exception cref="InvalidOperationException">The property is read in the constructor.</exception>
    public ILogger Log => _log ?? throw NotYet(nameof(Log));

    internal void Attach(ModuleHost host, ILogger log)
    {
        _host = host;
        _log = log;
    }

    internal string? AskCanRun() => CanRun();

    internal Task RunServeAsync(bool isStandby, CancellationToken cancellationToken) =>
        isStandby ? ServeStandbyAsync(cancellationToken) : ServeAsync(cancellationToken);

    internal Task RunNotifyAsync(ModuleNotification notification, CancellationToken cancellationToken) =>
        NotifyAsync(notification, cancellationToken);

    internal Task RunConfigChangedAsync(CancellationToken cancellationToken) => ConfigChangedAsync(cancellationToken);

    internal Task RunShutdownAsync(ShutdownReason reason, CancellationToken cancellationToken) => ShutdownAsync(reason, cancellationToken);

    internal Task<JsonNode?> RunExportStateAsync(CancellationToken cancellationToken) => ExportStateAsync(cancellationToken);

    internal Task RunImportStateAsync(JsonNode state, CancellationToken cancellationToken) => ImportStateAsync(state, cancellationToken);

    internal Task RunMigrateStoreAsync(int fromVersion, CancellationToken cancellationToken) =>
        MigrateStoreAsync(fromVersion, cancellationToken);

    internal IEnumerable<DeclaredCommand> ListCommands() => DeclareCommands();

    internal IEnumerable<Metric> ListMetrics() => DeclareMetrics();

    internal Task<CommandReply> RunCommandAsync(CommandContext context, CancellationToken cancellationToken) =>
        HandleCommandAsync(context, cancellationToken);

    /// <summary>Checks whether the module can run on this host. It is called once, before anything starts, and must be quick.</summary>
    /// <returns>Null if it can run. Otherwise the reason, and the module is shown as <c>unsupported</c>.</returns>
    protected virtual string? CanRun() => null;

    /// <summary>The module's background work while it is active. It should return soon after the token is cancelled.</summary>
    /// <param name="cancellationToken">Cancelled when the module is stopped or replaced.</param>
    /// <returns>A task; when it fails, the module is restarted.</returns>
    protected virtual Task ServeAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Runs instead of <see cref="ServeAsync"/> on a standby manager when the manifest sets <c>"standby": "serve"</c>. It has read-only
    /// access. On failover it is stopped, and a new instance serves.
    /// </summary>
    /// <param name="cancellationToken">Cancelled when the module is stopped or replaced.</param>
    /// <returns>A task; when it fails, the module is restarted.</returns>
    protected virtual Task ServeStandbyAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Handles a notification of a type that is listed in <see cref="NotifyTypesAttribute"/>.</summary>
    /// <param name="notification">What happened; the next one of this type comes after the task has completed.</param>
    /// <param name="cancellationToken">Cancelled when the module is stopped.</param>
    /// <returns>A task that completes when the notification is handled.</returns>
    protected virtual Task NotifyAsync(ModuleNotification notification, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Options changed; the properties marked with <see cref="ModuleOptionAttribute"/> have their new values already.</summary>
    /// <param name="cancellationToken">Cancelled when the module is stopped.</param>
    /// <returns>A task. Changes that arrive before it completes cause one further call.</returns>
    protected virtual Task ConfigChangedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Releases the module's resources. Called once, after <see cref="ServeAsync"/> was canceled.</summary>
    /// <param name="cancellationToken">Cancelled when the shutdown timeout expires.</param>
    /// <returns>A task that completes when nothing of the module runs any more.</returns>
    protected virtual Task ShutdownAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Override this instead of <see cref="ShutdownAsync(CancellationToken)"/>, which it calls, to learn the reason.</summary>
    /// <param name="reason">Why the module is shut down.</param>
    /// <param name="cancellationToken">Cancelled when the shutdown timeout expires.</param>
    /// <returns>A task that completes when nothing of the module runs any more.</returns>
    protected virtual Task ShutdownAsync(ShutdownReason reason, CancellationToken cancellationToken) => ShutdownAsync(cancellationToken);

    /// <summary>Returns state for the instance that replaces this one in a reload. Called after the shutdown.</summary>
    /// <param name="cancellationToken">Cancelled when the shutdown timeout expires.</param>
    /// <returns>Up to 128 MiB of JSON for <see cref="ImportStateAsync"/>, or null for no state.</returns>
    protected virtual Task<JsonNode?> ExportStateAsync(CancellationToken cancellationToken) => Task.FromResult<JsonNode?>(null);

    /// <summary>Takes the state of the replaced instance, before any command or notification and before <see cref="ServeAsync"/>.</summary>
    /// <param name="state">What its <see cref="ExportStateAsync"/> returned. It may come from another version of the module.</param>
    /// <param name="cancellationToken">Cancelled when the manager stops waiting.</param>
    /// <returns>A task; when it fails, the module is restarted without the state.</returns>
    protected virtual Task ImportStateAsync(JsonNode state, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Converts stored data to the manifest's <c>store_version</c>, before any command. It runs again if interrupted.</summary>
    /// <param name="fromVersion">The version of the data. It is 1 for a first installation, whose store is empty.</param>
    /// <param name="cancellationToken">Cancelled when the manager stops waiting.</param>
    /// <returns>A task that completes after all its writes; when it fails, the module is restarted.</returns>
    protected virtual Task MigrateStoreAsync(int fromVersion, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Declares commands that are known only at run time. <see cref="HandleCommandAsync"/> handles them.</summary>
    /// <returns>The declarations, which are read once, before <see cref="ServeAsync"/>.</returns>
    protected virtual IEnumerable<DeclaredCommand> DeclareCommands() => [];

    /// <summary>Declares metrics that are in no field of the module or its services, such as those in a list.</summary>
    /// <returns>The metrics, which are read once, before <see cref="ServeAsync"/>.</returns>
    protected virtual IEnumerable<Metric> DeclareMetrics() => [];

    /// <summary>Handles a command for which no method is marked with <see cref="ModuleCommandAttribute"/>.</summary>
    /// <param name="context">The command, its arguments and its caller.</param>
    /// <param name="cancellationToken">Cancelled when nobody waits for the answer any more.</param>
    /// <returns>The reply.</returns>
    protected virtual Task<CommandReply> HandleCommandAsync(CommandContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        return Task.FromResult(CommandReply.Failure(
            ErrorCode.Invalid, $"the module has no command '{context.Prefix}'; mark a method with [ModuleCommand(\"{context.Prefix}\")]"));
    }

    private static InvalidOperationException NotYet(string what) =>
        new($"{what} is not available in the constructor; take a ModuleHost or an ILogger as a parameter, or use it from ServeAsync");
}
