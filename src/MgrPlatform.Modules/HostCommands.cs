using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Runtimes.Sharing;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Schedules;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Services;

namespace MgrPlatform.Modules;

/// <summary>The host's own commands, such as <c>module ls</c>. They are listed like a module's.</summary>
internal sealed class HostCommands(ModuleHost host, HostContext context, Scheduler scheduler)
{
    private readonly InstalledPackages _packages = new(context, new PackageCache(context.Options));
    private readonly ScheduleCommands _schedules = new(context, scheduler);
    private readonly SecretCommands _secrets = new(context);

    public async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var module = request.Command["module"]?.GetValue<string>() ?? "";
        if (request.Prefix == "module purge")
        {
            return await StoredSettings.PurgeAsync(context, module, request, cancellationToken);
        }

        // The log of a module that was removed is still of interest.
        if (request.Prefix == "module actions" && (host.FindAgent(module) is not null || context.Actions.Has(module)))
        {
            return await ActionCommands.ListAsync(context, module, request);
        }

        if (request.Command.ContainsKey("module") && host.FindAgent(module) is null)
        {
            return CommandResult.Failure(Errno.NotFound, $"there is no module '{module}'; 'module ls' lists them");
        }

        return request.Prefix switch
        {
            "module ls" => WantsJson(request)
                ? Json(new JsonArray([.. host.Modules.Select(status => (JsonNode)Describe(status))]), request.Format)
                : CommandResult.Success(Table(host.Modules)),
            "module info" when request.Format == "plain" =>
                CommandResult.Success(ModuleSummary.Of(host.FindAgent(module)!, context, _packages)),
            "module info" => Info(host.FindAgent(module)!, request.Format),
            "module logs" => Logs(host.FindAgent(module)!, request),
            "module options" => StoredSettings.List(context, host.FindAgent(module)!, request),
            "module mode" => await ActionCommands.SetModeAsync(context, host.FindAgent(module)!, request, cancellationToken),
            "module reload" => await ReloadAsync(module, cancellationToken),
            "module attach" => await AttachCommands.AttachAsync(context, host.FindAgent(module)!, cancellationToken),
            "module detach" => await AttachCommands.DetachAsync(host.FindAgent(module)!, cancellationToken),
            "module schedule ls" or "module schedule run" or "module schedule pause" or "module schedule resume" =>
                await _schedules.ExecuteAsync(NamedOrAll(module), request, cancellationToken),
            "module secret ls" or "module secret set" or "module secret rm" =>
                await _secrets.ExecuteAsync(NamedOrAll(module), request, cancellationToken),
            CommandDescriptions.Prefix => DescribeForModules(),
            _ => CommandResult.Failure(Errno.Invalid, $"unknown command '{request.Prefix}'"),
        };
    }

    private ModuleAgent[] NamedOrAll(string module) =>
        module.Length > 0 ? [host.FindAgent(module)!] : [.. context.Modules().OrderBy(static agent => agent.Name, StringComparer.Ordinal)];

    /// <summary>A table, or a list of objects for whoever asks for a format.</summary>
    public static CommandResult Rows(CommandRequest request, string[] columns, IEnumerable<string[]> rows) => WantsJson(request)
        ? Json(
            new JsonArray([.. rows.Select(row => new JsonObject(
                columns.Zip(row, static (column, cell) => KeyValuePair.Create(column, (JsonNode?)cell))))]),
            request.Format)
        : CommandResult.Success(Table([
            [.. columns.Select(static column => column.ToUpperInvariant())],
            .. rows.Select(static row => Array.ConvertAll(row, static cell => cell.Length > 0 ? PackageContents.Printable(cell) : "-")),
        ]));

    /// <summary>
    /// Every command that a module can send to the manager. Beyond Ceph's fields, <c>manifest</c> is true for the commands of a module
    /// that has a manifest. Ceph's own modules have none, and declare as <c>r</c> some commands that make changes or print secrets.
    /// </summary>
    private CommandResult DescribeForModules()
    {
        var table = CommandCatalog.Manager.Table.Or(host.Commands);
        var described = CommandDescriptions.ToJson(table);
        foreach (var (entry, description) in table.Entries.Zip(described))
        {
            var hasManifest = host.FindAgent(entry.Module)?.HasManifest ?? false;
            var fields = description.Value!;
            fields["manifest"] = hasManifest;
            fields["secret_args"] = new JsonArray([.. entry.Declaration.SecretNames.Select(static name => (JsonNode)name)]);
            fields[DeclarationTag.Member] = DeclarationTag.Of(entry, hasManifest);
        }

        return CommandResult.Success(described.ToJsonString());
    }

    public static bool WantsJson(CommandRequest request) =>
        request.Format.StartsWith("json", StringComparison.Ordinal) || request.Format == "yaml";

    public static CommandResult Json(JsonNode json, string format) => Json(writer => json.WriteTo(writer), format);

    /// <summary>As in Ceph, only the compact format <c>json</c> has no final newline.</summary>
    public static CommandResult Json(Action<Utf8JsonWriter> write, string format) =>
        new(0, JsonBytes.Write(write, isPretty: format == "json-pretty", endsLine: format != "json"), "");

    private static CommandResult Logs(ModuleAgent agent, CommandRequest request)
    {
        var count = request.Command["lines"] is JsonValue value && value.TryGetValue<long>(out var lines) ? (int)lines : 50;
        if (request.Command["after"] is JsonValue seen && seen.TryGetValue<long>(out var after))
        {
            var (news, next) = agent.Log.After(after, count);
            return Json(new JsonObject { ["next"] = next, ["lines"] = List([.. news.Select(static line => $"{line}")]) }, request.Format);
        }

        var text = string.Concat(agent.Log.Tail(count).Select(static line => $"{line}\n"));
        return CommandResult.Success(
            text, agent.Log.Dropped > 0 ? $"{agent.Log.Dropped} lines were dropped because the module exceeded its log rate limit" : "");
    }

    private CommandResult Info(ModuleAgent agent, string format)
    {
        var json = Describe(agent.Status());
        json["package"] = _packages.ToJson(agent.Name);
        if (agent.Plugin is { } plugin)
        {
            json["description"] = plugin.Manifest?.Description ?? "";
            json["capabilities"] = plugin.Capabilities.IsUnrestricted
                ? "unrestricted: a plugin without a manifest, as in ceph-mgr"
                : new JsonObject
                {
                    ["documents"] = List(plugin.Capabilities.Documents),
                    ["commands"] = List(plugin.Capabilities.Commands),
                    ["store"] = List(plugin.Capabilities.Store),
                    ["remote"] = List(plugin.Capabilities.Remote),
                    ["options"] = List(plugin.Capabilities.Options),
                    ["health"] = plugin.Capabilities.Health,
                    ["progress"] = plugin.Capabilities.Progress,
                    ["cluster_log"] = plugin.Capabilities.ClusterLog,
                    ["rados"] = plugin.Capabilities.Rados,
                    ["call_routes"] = plugin.Capabilities.CallRoutes,
                };
            json["sandbox"] = new SandboxStatus(agent, plugin, context.Sandboxes).ToJson();
            var limits = agent.LimitsOf(plugin, agent.Declarations);
            json["limits"] = new JsonObject
            {
                ["memory_mib"] = limits.MemoryMib,
                ["processes"] = limits.Processes == PluginLimits.Unlimited ? null : limits.Processes,
                ["data_mib"] = limits.DataMib == PluginLimits.Unlimited ? null : limits.DataMib,
                ["command_deadline_s"] = limits.HasDeadline ? limits.CommandDeadline.TotalSeconds : null,
                ["queue_length"] = plugin.Limits.QueueLength,
                ["concurrency"] = plugin.Limits.Concurrency,
                ["start_timeout_s"] = plugin.Limits.StartTimeout.TotalSeconds,
                ["shutdown_timeout_s"] = plugin.Limits.ShutdownTimeout.TotalSeconds,
                ["metric_series"] = plugin.Limits.MetricSeries,
            };
        }

        var status = agent.Status();
        json["commands"] = new JsonArray([.. status.Commands.Select(command => (JsonNode)new JsonObject
        {
            ["cmd"] = command.Signature, ["desc"] = command.Description, ["perm"] = command.Permission,
        })]);
        json["options"] = List([.. status.Options.Select(option => option.Name)]);
        json["schedules"] = List([.. agent.Declarations.Schedules.Select(static schedule => schedule.Name)]);
        json["metrics"] = List([.. agent.Declarations.Metrics.Select(static metric => metric.Name)]);
        json["routes"] = List([.. agent.Declarations.Routes.Select(static route => route.Name)]);
        json["notify_types"] = List(status.NotifyTypes);
        return Json(json, format is "json" ? format : "json-pretty");
    }

    private static JsonArray List(ImmutableArray<string> names) => new([.. names.Select(name => (JsonNode)name)]);

    private static JsonObject Describe(ModuleStatus status) => new()
    {
        ["name"] = status.Name,
        ["version"] = status.Version,
        ["language"] = status.Kind,
        ["engine"] = status.Engine,
        ["group"] = status.IsShared ? SharedGroup.Name : null,
        ["folder"] = status.Folder,
        ["unrestricted"] = status.IsCephPlugin,
        ["state"] = Word(status.State),
        ["mode"] = status.IsObserved ? ModuleModes.Observe : ModuleModes.Act,
        ["reason"] = status.Reason,
        ["reload_problem"] = status.ReloadProblem,
        ["since"] = status.Since.ToString("O", CultureInfo.InvariantCulture),
        ["pid"] = status.ProcessId,
        ["cpu_percent"] = Math.Round(status.CpuPercent, 1),
        ["cpu_seconds"] = Math.Round(status.CpuTime.TotalSeconds, 2),
        ["rss_bytes"] = status.ResidentBytes,
        ["pss_bytes"] = status.ProportionalBytes,
        ["data_bytes"] = status.DataBytes,
        ["calls"] = status.Calls,
        ["failures"] = status.Failures,
        ["timeouts"] = status.Timeouts,
        ["denied"] = status.Denied,
        ["last_denial"] = status.LastDenial,
        ["latency_p50_ms"] = Math.Round(status.MedianLatency.TotalMilliseconds, 3),
        ["latency_p99_ms"] = Math.Round(status.P99Latency.TotalMilliseconds, 3),
        ["queue_length"] = status.QueueLength,
        ["restarts"] = status.Restarts,
        ["runs"] = status.Runs,
        ["last_error"] = status.LastError,
        ["last_error_time"] = status.LastError.Length > 0 ? status.LastErrorTime.ToString("O", CultureInfo.InvariantCulture) : "",
        ["log_lines_dropped"] = status.LogLinesDropped,
        ["notifications_dropped"] = status.NotificationsDropped,
    };

    private static string Word(ModuleState state) => state.ToString().ToLowerInvariant();

    private static string Table(IReadOnlyList<ModuleStatus> modules) => Table([
        ["NAME", "LANGUAGE", "STATE", "SINCE", "PID", "CPU", "MEMORY", "CALLS", "P99", "RESTARTS", "DENIED", "VERSION", "LAST ERROR"],
        .. modules.Select(Row),
    ]);

    public static string Table(List<string[]> rows)
    {
        var widths = Enumerable.Range(0, rows[0].Length).Select(column => rows.Max(row => row[column].Length)).ToArray();
        return string.Concat(
            rows.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd() + '\n'));
    }

    private static string[] Row(ModuleStatus status) =>
    [
        status.Name,
        status.IsShared ? $"{status.Kind} (shared)" : status.Kind,
        status.IsObserved ? $"{Word(status.State)} (observe)" : Word(status.State),
        status.Since.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture),
        status.ProcessId?.ToString(CultureInfo.InvariantCulture) ?? "-",
        status.ProcessId is null ? "-" : string.Create(CultureInfo.InvariantCulture, $"{status.CpuPercent:0.0}%"),
        status.ProcessId is null ? "-" : string.Create(CultureInfo.InvariantCulture, $"{status.ResidentBytes / 1048576.0:0.0}M"),
        status.Calls.ToString(CultureInfo.InvariantCulture),
        status.Calls == 0 ? "-" : string.Create(CultureInfo.InvariantCulture, $"{status.P99Latency.TotalMilliseconds:0.0}ms"),
        status.Restarts.ToString(CultureInfo.InvariantCulture),
        status.Denied.ToString(CultureInfo.InvariantCulture),
        status.Version.Length > 0 ? status.Version : "-",
        OneLine(status),
    ];

    private static string OneLine(ModuleStatus status)
    {
        var text = status.ReloadProblem.Length > 0 ? $"not reloaded: {status.ReloadProblem}"
            : status is { State: ModuleState.Disabled, Reason.Length: > 0 } ? $"would not run: {status.Reason}"
            : status.State is ModuleState.Running or ModuleState.Disabled ? status.LastError
            : status.Reason;
        text = text.ReplaceLineEndings(" ");
        return text.Length == 0 ? "-" : text.Length > 160 ? text[..160] + "…" : text;
    }

    private async Task<CommandResult> ReloadAsync(string module, CancellationToken cancellationToken)
    {
        var started = context.Clock();
        var problem = await host.ReloadAsync(module, cancellationToken);
        if (problem is not null)
        {
            var answering = host.FindAgent(module)?.Current is null ? "" : "; the old code still runs";
            return CommandResult.Failure(Errno.Invalid, $"module '{module}' was not reloaded: {problem}{answering}");
        }

        return CommandResult.Success($"module '{module}' reloaded in {(context.Clock() - started).TotalMilliseconds:0} ms\n");
    }
}
