using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Mounts;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>A constructed module with its commands and options.</summary>
internal sealed class LoadedModule
{
    private const int MaxMessages = 100; // The host refuses declarations with more.

    private readonly ModuleServices? _services;
    private readonly CommandTable _commands;
    private readonly OptionTable _options;
    private readonly ScheduleTable _schedules;
    private readonly JobTable _jobs;
    private readonly RouteTable _routes;
    private readonly ILogger _log;
    private readonly IHostChannel _channel;
    private readonly CoalescedWork _apply;
    private readonly CoalescedWork _tell;
    private readonly List<string> _metricWarnings = [];
    private volatile string? _invalidOption;
    private volatile bool _isStarted;

    public LoadedModule(MgrModule module, ModuleHost host, ModuleServices? services, LogBatch log, IHostChannel channel)
    {
        var type = module.GetType();
        Host = host;
        _services = services;
        _log = log.Logger(host.Identity.Module);
        _channel = channel;
        _apply = new CoalescedWork(TakeOptionsAsync);
        _tell = new CoalescedWork(TellAsync);
        Module = module;
        Module.Attach(host, _log);
        var errors = new DeclarationErrors();
        _commands = new CommandTable(type, errors);
        _options = new OptionTable([Module, .. services?.OptionsSources.Select(static source => source.Prototype) ?? []], errors);
        _schedules = new ScheduleTable(type, _options, errors);
        _jobs = new JobTable(type, errors);
        _routes = new RouteTable(type, services, errors);
        Mounts = new MountTable(new MountOwner(module, services, log), errors);
        errors.ThrowIfAny();
        HasServe = Overrides("ServeAsync", typeof(CancellationToken));
        _invalidOption = _options.Apply(Host.Options);
    }

    public MgrModule Module { get; }

    public ModuleHost Host { get; }

    public MountTable Mounts { get; }

    public bool HasServe { get; }

    /// <summary>The calls of ConfigChangedAsync that are under way.</summary>
    public Task ConfigChanges => _tell.Last;

    /// <summary>Waits until the properties have the values that the host has sent. Call it before any code of the module.</summary>
    /// <exception cref="ModuleCallException">A value is invalid. A property cannot fail when it is read, so the call fails.</exception>
    public async Task WaitForOptionsAsync(CancellationToken cancellationToken)
    {
        await _apply.Last.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (_invalidOption is { } problem)
        {
            throw new ModuleCallException(-ErrorCode.Invalid, problem);
        }
    }

    public JsonObject Declare(MetricBatch metrics)
    {
        var reason = Module.AskCanRun();
        var declarations = new JsonObject
        {
            ["commands"] = _commands.Declarations(Module.ListCommands()),
            ["options"] = _options.Declarations(),
            ["schedules"] = _schedules.Declarations(),
            ["jobs"] = _jobs.Declarations(),
            ["metrics"] = metrics.Declare(Module, _services, _metricWarnings),
            ["routes"] = _routes.Declarations(),
            ["notify_types"] = new JsonArray([.. NotifyTypes().Select(static type => (JsonNode)type)]),
            ["can_run"] = reason is null,
            ["can_run_reason"] = reason ?? "",
            ["serve"] = HasServe || !Mounts.IsEmpty,
            ["exports_state"] = Overrides("ExportStateAsync", typeof(CancellationToken)),
            ["imports_state"] = Overrides("ImportStateAsync", typeof(JsonNode), typeof(CancellationToken)),
            ["migrates_store"] = OverridesMigrateStore(),
        };
        if (_commands.ReadOnlyMethods.Count > 0)
        {
            declarations["read_only_methods"] = new JsonArray([.. _commands.ReadOnlyMethods.Select(static name => (JsonNode)name)]);
        }

        if (!Mounts.IsEmpty)
        {
            declarations["mounts"] = Mounts.Declarations();
        }

        AddMistakes(declarations);
        return declarations;
    }

    public JsonObject DescribeRoutes() => _routes.Describe();

    /// <summary>An invalid option fails the start and not the load, because the operator needs the declarations to correct it.</summary>
    public Task PrepareStartAsync(CancellationToken cancellationToken)
    {
        _isStarted = true;
        return RequireValidOptionsAsync(cancellationToken);
    }

    public async ValueTask<JsonObject> ReplyAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var command = Replies.Member(parameters, "cmd") is { ValueKind: JsonValueKind.Object } map ? JsonObject.Create(map)! : [];
        var milliseconds = Replies.Integer(parameters, "deadline_ms");
        var context = new CommandContext(
            Host, command, Input(parameters), Replies.Integer(parameters, "session"),
            milliseconds > 0 ? TimeSpan.FromMilliseconds(milliseconds) : null)
        {
            Caller = Replies.Text(parameters, "caller") ?? "",
        };
        try
        {
            await WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
            if (_commands.Find(context.Prefix) is not { } call)
            {
                return CommandOutcome.Of(await Module.RunCommandAsync(context, cancellationToken).ConfigureAwait(false));
            }

            var result = await call.InvokeAsync(Module, null, command, context, cancellationToken).ConfigureAwait(false);
            return result is ResultTables tables
                ? CommandOutcome.Of(tables)
                : CommandOutcome.Of(ResultText.Reply(result, context.Format));
        }
        catch (CommandException error)
        {
            return CommandOutcome.Of(new CommandReply(error.Errno, "", error.Message));
        }
        catch (ModuleCallException error)
        {
            // The host or another module refused what the command needed: its sentence says more than a traceback would.
            return CommandOutcome.Of(new CommandReply(error.Errno, "", error.Message));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return CommandOutcome.Of(
                CommandReply.Failure(ErrorCode.Canceled, "the command was cancelled: its deadline passed or its client disconnected"));
        }
        catch (Exception error)
        {
            return CommandOutcome.Failed(Failures.Summarize(error), Failures.Traceback(error));
        }
    }

    public async Task<JsonObject> MigrateStoreAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        await RequireValidOptionsAsync(cancellationToken).ConfigureAwait(false);
        await Module.RunMigrateStoreAsync(parameters.GetProperty("from_version").GetInt32(), cancellationToken).ConfigureAwait(false);
        return [];
    }

    public async Task RunScheduleAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        await WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
        await _schedules.RunAsync(Module, parameters, cancellationToken).ConfigureAwait(false);
    }

    public async Task<JsonObject> RunJobAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        await WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
        return await _jobs.RunAsync(Module, parameters, cancellationToken).ConfigureAwait(false);
    }

    public async Task<JsonObject> HandleRouteAsync(JsonElement parameters, Frames.RouteBodies bodies, CancellationToken cancellationToken)
    {
        await WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
        var handling = MountTable.IsRequest("route", parameters)
            ? Mounts.HandleAsync(parameters, bodies, cancellationToken)
            : _routes.HandleAsync(Module, parameters, bodies, cancellationToken);
        return await handling.ConfigureAwait(false);
    }

    public async ValueTask<JsonNode?> AnswerRemoteAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var method = Replies.Text(parameters, "method") ?? "";
        if (Replies.Text(parameters, "pickle") is not null)
        {
            throw new ModuleCallException(
                -ErrorCode.NotSupported, $"{Host.Identity.Module} is not a Python module: call {method} with plain JSON arguments");
        }

        var call = _commands.FindRemote(method) ?? throw new ModuleCallException(
            -ErrorCode.NotFound, $"module {Host.Identity.Module} has no method '{method}' for other modules; mark it with [RemoteMethod]");
        await WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
        var positional = Replies.Member(parameters, "args") is { ValueKind: JsonValueKind.Array } list ? JsonArray.Create(list) : null;
        var named = Replies.Member(parameters, "kwargs") is { ValueKind: JsonValueKind.Object } map ? JsonObject.Create(map) : null;
        var result = await call.InvokeAsync(Module, positional, named ?? [], null, cancellationToken).ConfigureAwait(false);
        return ModuleJson.From(result);
    }

    /// <summary>
    /// Has the properties given their new values and the module told, once for all changes that come while it is busy with the last one.
    /// </summary>
    public void OptionsChanged(CancellationToken cancellationToken)
    {
        // A property's setter is the plugin's code and may take its time, as ConfigChangedAsync may.
        _apply.Ask(cancellationToken);
        _tell.Ask(cancellationToken);
    }

    private static ReadOnlyMemory<byte> Input(JsonElement parameters) =>
        Replies.Text(parameters, "inbuf_base64") is { } encoded ? Convert.FromBase64String(encoded)
        : Replies.Text(parameters, "inbuf") is { Length: > 0 } text ? Encoding.UTF8.GetBytes(text)
        : ReadOnlyMemory<byte>.Empty;

    private async Task RequireValidOptionsAsync(CancellationToken cancellationToken)
    {
        await WaitForOptionsAsync(cancellationToken).ConfigureAwait(false);
        if (_services?.FindInvalidOptions() is { } problem)
        {
            throw new ModuleCallException(-ErrorCode.Invalid, problem);
        }
    }

    /// <summary>A warning fails <c>check</c>. Invalid options are only a note, because they are not a mistake in the code.</summary>
    private void AddMistakes(JsonObject declarations)
    {
        var type = Module.GetType();
        List<string> warnings = [.. _services?.Warnings ?? [], .. new SignatureCheck(type, _routes).Warnings, .. _routes.Mistakes];
        warnings.AddRange(_metricWarnings);
        if (ConfigureServicesMethod.FindMistake(type) is { } mistake)
        {
            warnings.Add(mistake);
        }

        declarations["warnings"] = ProtocolJson.From(warnings.Distinct().Take(MaxMessages));
        List<string> notes = [.. _services?.Notes ?? []];
        if (_services?.FindInvalidOptions() is { } problem)
        {
            notes.Add(problem);
        }

        if (notes.Count > 0)
        {
            declarations["notes"] = ProtocolJson.From(notes);
        }
    }

    private bool Overrides(string method, params Type[] parameters) =>
        Module.GetType().GetMethod(method, BindingFlags.NonPublic | BindingFlags.Public | BindingFlags.Instance, parameters)
            ?.DeclaringType != typeof(MgrModule);

    /// <summary>A module can have unrelated methods of this name, which override nothing.</summary>
    private bool OverridesMigrateStore() => Module.GetType().GetMethods(BindingFlags.NonPublic | BindingFlags.Instance)
        .Where(static method => method.Name == "MigrateStoreAsync" && method.DeclaringType != typeof(MgrModule))
        .Any(static method => method.GetBaseDefinition().DeclaringType == typeof(MgrModule));

    private IEnumerable<string> NotifyTypes() =>
        Module.GetType().GetCustomAttributes<NotifyTypesAttribute>(inherit: true)
            .SelectMany(static attribute => attribute.Types).Distinct();

    private Task TakeOptionsAsync(CancellationToken cancellationToken)
    {
        try
        {
            _invalidOption = _options.Apply(Host.Options);
            _services?.OptionsSources.ForEach(NotifyChanged);
        }
        catch (Exception error)
        {
            LogNotTaken(error);
        }

        return Task.CompletedTask;
    }

    /// <summary>A class whose new values are invalid must not keep the others from getting theirs.</summary>
    private void NotifyChanged(OptionsSource source)
    {
        try
        {
            source.NotifyChanged();
        }
        catch (AggregateException error)
        {
            LogNotTaken(error);
        }
    }

    private async Task TellAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _apply.Last.ConfigureAwait(false);
            if (_invalidOption is { } problem)
            {
                // Background work would go on with the earlier value, which may be the default. This makes the host stop the run.
                if (_isStarted)
                {
                    _channel.Notify("serve_ended", new JsonObject { ["error"] = new JsonObject { ["message"] = problem } });
                }

                return;
            }

            await Module.RunConfigChangedAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The module is being stopped.
        }
        catch (Exception error)
        {
            LogNotTaken(error);
            _channel.Notify("config_failed", new JsonObject { ["message"] = Failures.Summarize(error) });
        }
    }

    private void LogNotTaken(Exception error) =>
        _log.LogError(error, "The module failed to apply the new options; they are still stored");
}
