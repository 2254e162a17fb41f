using System.ComponentModel;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.Mounts;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>
/// The whole module side of the runner protocol for one module, over any channel. After <c>shutdown</c> and
/// <see cref="DisposeAsync"/> nothing of it runs, and only the caches that the loader clears know the plugin's types.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModuleInstance : IAsyncDisposable
{
    private static readonly TimeSpan RestLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DisposalLimit = TimeSpan.FromSeconds(3);

    private readonly IHostChannel _channel;
    private readonly Type _type;
    private readonly TimeProvider _time;
    private readonly LogBatch _log;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _gate = new();
    private readonly List<(string Method, JsonElement Parameters)> _whileLoading = []; // Bounded by the host's start timeout.
    private readonly List<Task> _workRuns = []; // At most one for each schedule, and for each job.
    private ReplyLimit _replyLimit = new();
    private StoreCopy? _store;
    private MetricBatch? _metrics;
    private ModuleServices? _services;
    private LoadedModule? _loaded;
    private Task _serve = Task.CompletedTask;
    private bool _isStandby;
    private bool _started;
    private bool _shutDown;
    private bool _disposed;

    private ModuleInstance(Type type, IHostChannel channel, TimeProvider time)
    {
        _type = type;
        _channel = channel;
        _time = time;
        // Not the module's clock: one that a test has stopped would hold the log back.
        _log = new LogBatch(channel, TimeProvider.System);
    }

    /// <summary>Finds the one public class of an assembly that derives from <see cref="MgrModule"/>; constructs nothing yet.</summary>
    /// <param name="assembly">The plugin's assembly.</param>
    /// <param name="channel">The way to the host.</param>
    /// <returns>The instance, waiting for <c>initialize</c>.</returns>
    /// <exception cref="ModuleCallException">There is none, or more than one, or the assembly does not load.</exception>
    public static ModuleInstance Create(Assembly assembly, IHostChannel channel)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        ArgumentNullException.ThrowIfNull(channel);
        return new ModuleInstance(ModuleDiscovery.Find(assembly), channel, new HostClock());
    }

    /// <summary>Creates an instance for a class that is known already.</summary>
    /// <param name="type">A class that derives from <see cref="MgrModule"/> and has a public constructor.</param>
    /// <param name="channel">The way to the host.</param>
    /// <param name="time">The clock that the module sees.</param>
    /// <returns>The instance, waiting for <c>initialize</c>.</returns>
    public static ModuleInstance Create(Type type, IHostChannel channel, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(type);
        ArgumentNullException.ThrowIfNull(channel);
        ArgumentNullException.ThrowIfNull(time);
        return type.IsSubclassOf(typeof(MgrModule))
            ? new ModuleInstance(type, channel, time)
            : throw new ArgumentException($"{type.FullName} does not derive from MgrModule", nameof(type));
    }

    /// <summary>The module's object, once <c>initialize</c> has constructed it.</summary>
    public MgrModule? Module => Volatile.Read(ref _loaded)?.Module;

    /// <summary>Completes when the options that were told of have reached the module.</summary>
    public Task OptionsApplied => Volatile.Read(ref _loaded)?.ConfigChanges ?? Task.CompletedTask;

    /// <summary>A test's changes to the module's services; see <see cref="ModuleServices"/>.</summary>
    internal Delegate? ServiceOverrides { get; set; }

    /// <summary>Carries out a request of the host (section 3 of the protocol). Requests may overlap.</summary>
    /// <param name="method">Its method, such as <c>initialize</c> or <c>command</c>.</param>
    /// <param name="parameters">Its params.</param>
    /// <param name="cancellationToken">The host's <c>cancel</c>.</param>
    /// <returns>The result, or null when the method is unknown (answer -32601).</returns>
    /// <exception cref="ModuleCallException">The module failed; errno, sentence and traceback for the error answer.</exception>
    public ValueTask<JsonObject?> HandleAsync(string method, JsonElement parameters, CancellationToken cancellationToken) =>
        HandleAsync(method, parameters, bodies: null, cancellationToken);

    /// <summary>The same for a request that can have bodies, which <c>route</c> needs.</summary>
    internal async ValueTask<JsonObject?> HandleAsync(
        string method, JsonElement parameters, RouteBodies? bodies, CancellationToken cancellationToken)
    {
        try
        {
            CallTrigger.Enter(method, parameters);
            return method switch
            {
                "initialize" => Initialize(parameters),
                "migrate_store" => await Loaded().MigrateStoreAsync(parameters, cancellationToken).ConfigureAwait(false),
                "import_state" => await ImportStateAsync(parameters, cancellationToken).ConfigureAwait(false),
                "start" => await StartAsync(cancellationToken).ConfigureAwait(false),
                "command" => _replyLimit.Apply(await Loaded().ReplyAsync(parameters, cancellationToken).ConfigureAwait(false)),
                "schedule" or "job" => await RunWorkAsync(method, parameters, cancellationToken).ConfigureAwait(false),
                "route" when bodies is not null => _replyLimit.ApplyToRoute(
                    await Loaded().HandleRouteAsync(parameters, bodies, cancellationToken).ConfigureAwait(false), bodies.Response),
                "notify" => await NotifyAsync(parameters, cancellationToken).ConfigureAwait(false),
                "remote" => await RemoteAsync(parameters, cancellationToken).ConfigureAwait(false),
                "await_mounts" => await Loaded().Mounts.WaitForStartAsync(cancellationToken).ConfigureAwait(false),
                "describe_routes" => Loaded().DescribeRoutes(),
                "ping" => [],
                "shutdown" => await ShutdownAsync(parameters, cancellationToken).ConfigureAwait(false),
                _ => null,
            };
        }
        catch (Exception error) when (method is "schedule" or "job" or "route" or "notify"
            && !MountTable.IsRequest(method, parameters) && Failures.WithTrace(error) is { } traced)
        {
            throw traced;
        }
        catch (Exception error) when (error is not ModuleCallException)
        {
            throw Failures.ToCallException(error, cancellationToken);
        }
        finally
        {
            if (method is "command" or "schedule" or "job" or "route" or "notify" or "shutdown")
            {
                FlushMetrics();
            }
        }
    }

    internal void FlushMetrics() => _metrics?.Flush();

    internal void FlushLog() => _log.Flush();

    /// <summary>Takes a notification of the host, such as <c>options</c>; unknown ones are ignored. Never waits.</summary>
    /// <param name="method">Its method.</param>
    /// <param name="parameters">Its params.</param>
    public void HandleNotification(string method, JsonElement parameters)
    {
        lock (_gate)
        {
            if (method == "store" && _store is { } store)
            {
                store.Apply(Replies.Pairs(parameters, "set"), Replies.Texts(parameters, "removed"));
            }
            else if (_loaded is { } loaded)
            {
                Apply(loaded, method, parameters);
            }
            else if (!_disposed)
            {
                _whileLoading.Add((method, parameters.Clone()));
            }
        }
    }

    private void Apply(LoadedModule loaded, string method, JsonElement parameters)
    {
        switch (method)
        {
            case "options":
                loaded.Host.Options.Apply(StoredOption.Read(parameters, "set"), Replies.Texts(parameters, "removed"));
                _log.Minimum = LogBatch.Level(loaded.Host.Options.Find("log_level"));
                loaded.OptionsChanged(_stopping.Token);
                break;
            case "job_cancelled":
                loaded.Host.Jobs.Cancellations.Cancel(Replies.Integer(parameters, "step_id"));
                break;
            case "clock":
                (_time as HostClock)?.Set(parameters.GetProperty("now_ms").GetInt64());
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// Asks what still runs to end and waits a second for it, however <c>shutdown</c> went; log lines that wait are sent.
    /// </summary>
    /// <returns>A task that completes when nothing of the SDK runs any more; never upon a frame of the module's code.</returns>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_disposed)
            {
                return;
            }

            _disposed = true;
        }

        await _stopping.CancelAsync().ConfigureAwait(false);
        if (Volatile.Read(ref _loaded) is { } loaded)
        {
            loaded.Host.Sockets.CloseAll();
            loaded.Mounts.ForceStop();
            Task rest = BackgroundWork(loaded).WaitAsync(RestLimit);
            await rest.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await DisposeServicesAsync().ConfigureAwait(false);
        if (_metrics is { } metrics)
        {
            await metrics.DisposeAsync().ConfigureAwait(false);
        }

        await _log.DisposeAsync().ConfigureAwait(false);
        Volatile.Write(ref _loaded, null);

        // The caller may have been resumed by the module's last step, and so stand upon a frame of the module's code:
        // while it does, the context cannot go.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    private JsonObject Initialize(JsonElement parameters)
    {
        _replyLimit = ReplyLimit.Of(parameters);
        if (_loaded is not null)
        {
            throw new ModuleCallException(-ErrorCode.Invalid, "initialize was sent twice");
        }

        _isStandby = Replies.Member(parameters, "standby") is { ValueKind: JsonValueKind.True };
        var identity = new ModuleIdentity(
            Replies.Text(parameters, "module") ?? "",
            Replies.Text(parameters, "path") ?? "",
            Replies.Text(parameters, "data_dir") ?? "",
            Replies.Text(parameters, "mgr_id") ?? "",
            Replies.Text(parameters, "fsid") ?? "",
            Replies.Text(parameters, "ceph_version") ?? "",
            Replies.Text(parameters, "release") ?? "");
        var options = new ModuleOptions(_channel, identity.Module, identity.MgrId, StoredOption.Read(parameters, "options"));
        var json = StoredJson.Of(parameters);
        var store = new ModuleStore(OpenStore(parameters), json);
        var host = new ModuleHost(_channel, identity, options, store, json, _time) { ReplyLimit = _replyLimit.ForBody };
        _log.Minimum = LogBatch.Level(options.Find("log_level"));
        var module = Construct(host);
        var loaded = new LoadedModule(module, host, _services, _log, _channel);
        _metrics = new MetricBatch(_channel, _log.Logger(identity.Module), parameters);
        var declarations = loaded.Declare(_metrics);
        lock (_gate)
        {
            _whileLoading.ForEach(change => Apply(loaded, change.Method, change.Parameters));
            _whileLoading.Clear();
            Volatile.Write(ref _loaded, loaded);
        }

        return declarations;
    }

    /// <summary>From now on, changes are applied at once, because a transaction in the constructor must see them too.</summary>
    private StoreCopy OpenStore(JsonElement parameters)
    {
        var store = new StoreCopy(_channel, Replies.Pairs(parameters, "store"));
        lock (_gate)
        {
            _store = store;
            _whileLoading.FindAll(static change => change.Method == "store")
                .ForEach(change => HandleNotification(change.Method, change.Parameters));
            _whileLoading.RemoveAll(static change => change.Method == "store");
        }

        return store;
    }

    private MgrModule Construct(ModuleHost host)
    {
        if (!ConfigureServicesMethod.Exists(_type) && _type.GetConstructor(Type.EmptyTypes) is { } constructor)
        {
            return (MgrModule)constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, null, null);
        }

        var services = new ModuleServices(_type, host, _log, ServiceOverrides);
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            _services = services;
        }

        return services.CreateModule();
    }

    private async Task DisposeServicesAsync()
    {
        if (Interlocked.Exchange(ref _services, null) is not { } services)
        {
            return;
        }

        try
        {
            // On another thread, because a Dispose method can block.
            await Task.Run(() => services.DisposeAsync().AsTask()).WaitAsync(DisposalLimit).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            _log.Logger(_type.Name).LogWarning("The module's services were not all disposed: {Error}", Failures.Summarize(error));
        }
    }

    private async ValueTask<JsonObject> ImportStateAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var loaded = Loaded();
        if (Replies.Member(parameters, "state") is { } state)
        {
            await loaded.WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
            await loaded.Module.RunImportStateAsync(JsonNode.Parse(state.GetRawText())!, cancellationToken).ConfigureAwait(false);
        }

        return [];
    }

    private async ValueTask<JsonObject> StartAsync(CancellationToken cancellationToken)
    {
        var loaded = Loaded();
        await loaded.PrepareStartAsync(cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            if (_started || _shutDown)
            {
                throw new ModuleCallException(-ErrorCode.Invalid, "start was sent twice, or after shutdown");
            }

            _started = true;
            if (loaded.HasServe || _isStandby)
            {
                _serve = ServeAsync(() => loaded.Module.RunServeAsync(_isStandby, _stopping.Token));
            }

            if (!_isStandby && !loaded.Mounts.IsEmpty)
            {
                loaded.Mounts.Start(ServeAsync, _stopping.Token);
            }
        }

        _metrics?.Start();
        return [];
    }

    private async Task ServeAsync(Func<Task> serve)
    {
        JsonObject? error = null;
        try
        {
            await Task.Run(serve, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
        catch (Exception) when (_stopping.IsCancellationRequested)
        {
            // It was asked to end; how it went does not matter any more.
        }
        catch (Exception failure)
        {
            error = new JsonObject { ["message"] = Failures.Summarize(failure), ["traceback"] = Failures.Traceback(failure) };
        }

        if (!_stopping.IsCancellationRequested)
        {
            _channel.Notify("serve_ended", new JsonObject { ["error"] = error });
        }
    }

    /// <summary>A schedule's run or a job's step is background work like ServeAsync: a shutdown cancels it and waits for it.</summary>
    private async ValueTask<JsonObject> RunWorkAsync(string method, JsonElement parameters, CancellationToken cancellationToken)
    {
        var loaded = Loaded();
        var finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_shutDown)
            {
                throw new ModuleCallException(-ErrorCode.Canceled, "the module is shutting down");
            }

            _workRuns.Add(finished.Task);
        }

        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stopping.Token);
        try
        {
            if (method == "job")
            {
                return await loaded.RunJobAsync(parameters, cancellation.Token).ConfigureAwait(false);
            }

            await loaded.RunScheduleAsync(parameters, cancellation.Token).ConfigureAwait(false);
            return [];
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            throw new ModuleCallException(-ErrorCode.Canceled, "the run was cancelled because the module is shutting down");
        }
        finally
        {
            lock (_gate)
            {
                _workRuns.Remove(finished.Task);
            }

            finished.SetResult();
        }
    }

    private Task BackgroundWork(LoadedModule loaded)
    {
        lock (_gate)
        {
            return Task.WhenAll([_serve, loaded.Mounts.Ended, loaded.ConfigChanges, .. _workRuns]);
        }
    }

    private async ValueTask<JsonObject> NotifyAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var id = Replies.Member(parameters, "id") ?? default;
        var notification = new ModuleNotification(
            Replies.Text(parameters, "type") ?? "",
            id.ValueKind == JsonValueKind.String ? id.GetString()! : "",
            Replies.Integer(parameters, "version"),
            id.ValueKind == JsonValueKind.Object ? id : default);
        var loaded = Loaded();
        if (notification.Type == NotifyType.Command)
        {
            await loaded.Host.TaggedCommands.WhenDeliveredAsync(notification.Id, cancellationToken).ConfigureAwait(false);
        }

        await loaded.WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
        await loaded.Module.RunNotifyAsync(notification, cancellationToken).ConfigureAwait(false);
        return [];
    }

    private async ValueTask<JsonObject> RemoteAsync(JsonElement parameters, CancellationToken cancellationToken) =>
        new() { ["value"] = await Loaded().AnswerRemoteAsync(parameters, cancellationToken).ConfigureAwait(false) };

    private async ValueTask<JsonObject> ShutdownAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_shutDown)
            {
                return [];
            }

            _shutDown = true;
        }

        var milliseconds = Replies.Integer(parameters, "deadline_ms");
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var timeout = TimeSpan.FromMilliseconds(milliseconds > 0 ? milliseconds : 5000);
        deadline.CancelAfter(timeout);
        await _stopping.CancelAsync().ConfigureAwait(false);
        if (Volatile.Read(ref _loaded) is { } loaded)
        {
            await loaded.Mounts.WaitForStopAsync(timeout / 2, deadline.Token).ConfigureAwait(false);
            await loaded.Module.RunShutdownAsync(Replies.Reason(parameters), deadline.Token).ConfigureAwait(false);
            await BackgroundWork(loaded).WaitAsync(deadline.Token).ConfigureAwait(false);
            if (Replies.Member(parameters, "export_state") is { ValueKind: JsonValueKind.True })
            {
                // As text and back: the node may have a parent, or hold objects whose types would keep the plugin loaded.
                var state = await loaded.Module.RunExportStateAsync(deadline.Token).ConfigureAwait(false);
                return new JsonObject { ["state"] = state is null ? null : JsonNode.Parse(state.ToJsonString()) };
            }
        }

        return [];
    }

    private LoadedModule Loaded() => Volatile.Read(ref _loaded)
        ?? throw new ModuleCallException(-ErrorCode.Invalid, "initialize must come first");
}
