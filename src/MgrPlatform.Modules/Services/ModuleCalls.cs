using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Metrics;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Routes;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;
using static MgrPlatform.Modules.Services.CallParameters;

namespace MgrPlatform.Modules.Services;

/// <summary>
/// Answers what one run of a module asks of the host (plugin-sdk/protocol, section 4), within its capabilities.
/// </summary>
internal sealed partial class ModuleCalls(HostContext context, ModuleAgent agent, Plugin plugin, int run) : IRpcHandler
{
    private readonly CapabilityGuard _guard = new(agent, plugin);

    private ReadCalls Reads => field ??= new(context, _guard);

    private PlacementCalls Placement => field ??= new(context, _guard);

    private PerfQueryCalls Queries => field ??= new(context, _guard, agent.Name, run);

    private ReportCalls Reports => field ??= new(context, _guard, plugin, run, agent.Secrets);

    private ChangeCalls Changes => field ??= new(context, _guard, agent, plugin, run);

    private TemplateCall Templates { get; } = new();

    /// <summary>It changes nothing to its end, which comes after the manager has become active.</summary>
    public bool IsStandbyRun { get; init; }

    public RunMetrics Metrics { get; } =
        new(plugin.Limits.MetricSeries, warning => agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, warning));

    private IModuleBackend Backend => context.Backend;

    private PluginCapabilities Capabilities => plugin.Capabilities;

    public async ValueTask<RpcAnswer> CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken)
    {
        // Its clients change nothing, but must be known when they might: from the first moment in charge.
        if ((agent.IsStandby || IsStandbyRun || run == ModuleAgent.DescribingRun) && !method.StartsWith("get", StringComparison.Ordinal)
            && method is not ("render" or "register_client" or "unregister_client"))
        {
            throw new ModuleCallException(
                -Errno.TryAgain,
                $"'{method}' is not allowed on a standby manager "
                    + "or before the module is enabled");
        }

        return method switch
        {
            "get" => await Reads.GetAsync(parameters, cancellationToken),
            "get_counters" => Reads.GetCounters(parameters),
            "get_counter_table" => Reads.GetCounterTable(),
            "get_counter" => Reads.GetCounter(parameters),
            "get_perf_schema" => Reads.GetPerfSchema(parameters),
            "get_server" => Reads.GetServer(parameters),
            "get_metadata" => Reads.GetMetadata(parameters),
            "get_daemon_status" => Reads.GetDaemonStatus(parameters),
            "get_ceph_option" => GetCephOption(parameters),
            "get_module_option" => GetModuleOption(parameters),
            "set_module_option" => await Changes.SetModuleOptionAsync(parameters, cancellationToken),
            "set_store" => await SetStoreAsync(parameters, cancellationToken),
            "set_health_checks" => Reports.SetHealthChecks(parameters),
            "progress_update" => Reports.UpdateProgress(parameters),
            "progress_complete" => Reports.CompleteProgress(parameters),
            "progress_clear" => Reports.ClearProgress(),
            "cluster_log" => await Reports.WriteClusterLogAsync(parameters, agent.Log.Cluster, cancellationToken),
            "send_command" => await Changes.SendCommandAsync(parameters, cancellationToken),
            "remote" => await Changes.RemoteAsync(parameters, cancellationToken),
            "call_route" when !Capabilities.CallRoutes => throw _guard.Deny("call the routes of modules", "\"call_routes\": true"),
            "call_route" => await RouteCalls.CallAsync(context, agent.Name, parameters, cancellationToken),
            "set_uri" => SetUri(parameters),
            "is_authorized" => IsAuthorized(parameters),
            "get_placement" => await Placement.GetPlacementAsync(parameters, cancellationToken),
            "get_upmaps" => await Placement.GetUpmapsAsync(parameters, cancellationToken),
            "perf_query_add" => Queries.Add(parameters),
            "perf_query_take" => Queries.Take(parameters),
            "perf_query_remove" => Queries.Remove(parameters),
            "render" => await Templates.RenderAsync(parameters, cancellationToken),
            "get_rados" => GetRados(),
            "register_client" => RegisterClient(parameters),
            "unregister_client" => UnregisterClient(parameters),
            _ => throw new ModuleCallException(-Errno.NotImplemented, $"unknown method '{method}'"),
        };
    }

    /// <summary>As in ceph-mgr, a tagged command is announced after its sender has the result, also when that is an error.</summary>
    public void OnResponseSent(string method, JsonElement parameters)
    {
        if (method != "send_command" || TextOrNull(parameters, "tag") is not { } tag)
        {
            return;
        }

        var completed = new BackendEvent.Notified(NotifyTypes.Command, JsonValue.Create(tag), 0);
        var prefix = parameters.TryGetProperty("cmd", out var command) ? TextOrNull(command, "prefix") : null;
        var wasAllowed = run != ModuleAgent.DescribingRun && prefix is not null && Capabilities.AllowsCommand(prefix);
        if (wasAllowed)
        {
            context.Notify(completed);
        }

        // Only current runs were notified above. A run that is being replaced may be waiting for this to finish a command.
        if (!IsStandbyRun && !agent.IsStandby && agent.Runs.TryFind(run, out var sender) && (!wasAllowed || sender != agent.Current))
        {
            sender.Notifications.Offer(completed);
        }
    }

    public void OnDiscarded(string reason) => agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, reason);

    public void Notify(string method, JsonElement parameters)
    {
        switch (method)
        {
            case "log":
                WriteLog(parameters);
                break;
            case "metrics":
                Metrics.Update(parameters);
                break;
            case "serve_ended":
                OnServeEnded(parameters);
                break;
            default:
                break; // A newer SDK may tell more.
        }
    }

    private Action<Utf8JsonWriter> GetModuleOption(JsonElement parameters)
    {
        var module = Text(parameters, "module");
        var name = Text(parameters, "name");
        if (module != agent.Name && !Capabilities.AllowsOptionsOf(module))
        {
            throw _guard.Deny($"read options of module '{module}'", $"\"options\": [\"{module}\"]");
        }

        var isHidden = module != agent.Name && context.Secrets.IsSecret(module, context.FindModule(module)?.Declarations, name);
        var options = module == agent.Name ? context.Secrets.Options : Backend.Options;
        var value = isHidden ? null : options.GetValueOrDefault($"mgr/{module}/{name}");
        var type = context.FindModule(module)?.Options?.Find(name)?.Type;
        return writer =>
        {
            writer.WriteString("value", value);
            NormalizedOptions.Write(writer, value);
            if (type is not null)
            {
                writer.WriteString("type", type);
            }
        };
    }

    private Action<Utf8JsonWriter> GetCephOption(JsonElement parameters)
    {
        var value = Backend.FindCephOption(Text(parameters, "name"));
        return writer =>
        {
            writer.WritePropertyName("value");
            if (value is null)
            {
                writer.WriteNullValue();
            }
            else
            {
                value.WriteTo(writer);
            }
        };
    }

    private async Task<Action<Utf8JsonWriter>?> SetStoreAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var key = Text(parameters, "key");
        if (key.Length is 0 or > 512)
        {
            throw new ModuleCallException(-Errno.Invalid, "a key must have 1 to 512 characters");
        }

        // What is kept for one manager (set_localized_store) has its name before the key, and a manifest cannot know that.
        var own = $"{Backend.Identity.ManagerId}/";
        var named = key.StartsWith(own, StringComparison.Ordinal) ? key[own.Length..] : key;
        if (!Capabilities.AllowsStoreKey(named))
        {
            throw _guard.Deny($"write the key '{key}'", $"\"store\": [\"{named}\"]");
        }

        var value = OptionalText(parameters, "value");
        if (value?.Length > context.Options.Connection.MessageBytes / 4)
        {
            throw new ModuleCallException(-Errno.TooLong, $"the value of '{key}' is too long");
        }

        agent.Runs.Retirement.NoteStoreWrite(run, key);
        await Backend.SetStoreAsync($"mgr/{agent.Name}/{key}", value, cancellationToken);
        return null;
    }

    private Action<Utf8JsonWriter>? SetUri(JsonElement parameters)
    {
        var uri = OptionalText(parameters, "uri");
        if (uri?.Length > LongestMessage)
        {
            throw new ModuleCallException(-Errno.TooLong, $"a URI may have at most {LongestMessage} characters");
        }

        var name = OptionalText(parameters, "name") ?? agent.Name;
        if (name != agent.Name && (!ManifestReader.NamePattern().IsMatch(name) || context.FindModule(name) is not null))
        {
            throw new ModuleCallException(
                -Errno.Invalid, "a service name must be lowercase letters, digits and _, and not another module's name");
        }

        context.Told.SetUri(agent.Name, run, name, uri is null ? null : Line(agent.Secrets.Apply(uri)));
        return null;
    }

    private Action<Utf8JsonWriter> IsAuthorized(JsonElement parameters)
    {
        var request = context.Sessions.Find(Number(parameters, "session"))
            ?? throw new ModuleCallException(-Errno.NotFound, "that command has finished; check authorization while it is running");
        var arguments = parameters.TryGetProperty("args", out var given) && given.ValueKind == JsonValueKind.Object
            ? given.EnumerateObject().ToDictionary(argument => argument.Name, argument => argument.Value.ToString(), StringComparer.Ordinal)
            : [];
        var needs = request.Declaration?.Permission ?? "rw"; // What the command itself needed.
        var allowed = request.Caller.IsAllowed(new CommandPermission(agent.Name, "", arguments, needs));
        return writer => writer.WriteBoolean("allowed", allowed);
    }

    private void WriteLog(JsonElement parameters)
    {
        if (parameters.TryGetProperty("lines", out var lines) && lines.ValueKind == JsonValueKind.Array)
        {
            foreach (var line in lines.EnumerateArray().Where(line => line.ValueKind == JsonValueKind.Object))
            {
                var (level, source, text) = (OptionalText(line, "level"), OptionalText(line, "name"), OptionalText(line, "message") ?? "");
                if (plugin.IsCephPlugin && CephLogPrefix.Split(agent.Name, text) is { } parts)
                {
                    (level, source, text) = parts;
                }

                agent.Log.Write(ModuleLogLine.Parse(level), source ?? agent.Name, text);
            }
        }

        agent.Log.CountDropped(Number(parameters, "dropped"));
    }

    private void OnServeEnded(JsonElement parameters)
    {
        if (!parameters.TryGetProperty("error", out var error) || error.ValueKind != JsonValueKind.Object)
        {
            return; // A serve that has nothing more to do is no fault.
        }

        var message = OptionalText(error, "message") ?? "no reason given";
        if (OptionalText(error, "traceback") is { Length: > 0 } traceback)
        {
            agent.Log.Write(LogLevel.Error, "serve", traceback);
            if (!IsStandbyRun)
            {
                context.Crashes.Add(agent.Name, "serve", agent.Secrets.Apply(traceback));
            }
        }

        // ceph-mgr's health begins with the exception's own words, and what watches Ceph's modules looks for them there.
        agent.Fault(
            run,
            agent.Plugin is { IsCephPlugin: true } && message.Split(": ", 2) is [var type, { Length: > 0 } words]
                ? $"{words} ({type} in serve)"
                : $"serve failed: {message}");
    }
}
