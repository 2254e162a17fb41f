using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary>The commands that list, describe and reload modules.</summary>
internal sealed class ModuleCommands(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleRegistry plugins, ModuleCommandTable commands,
    SandboxPlanner sandboxes, ModuleModes modes, InstalledPackages packages, RouteLocator routes) : IHostFeature
{
    private static readonly string[] Columns =
        ["NAME", "LANGUAGE", "STATE", "SINCE", "PID", "CPU", "MEMORY", "CALLS", "P99", "RESTARTS", "DENIED", "VERSION", "LAST ERROR"];

    private static readonly string[] OptionalColumns = ["SINCE", "P99", "PID", "CALLS", "CPU", "DENIED", "LANGUAGE"];

    private readonly ModuleReplies _replies = new(env, sandboxes, modes, packages, routes);
    private readonly ModuleSummary _summary = new(env.Options, features, sandboxes, modes, packages, routes);

    public void Register(FeatureRegistry registry)
    {
        registry.AddCommand("module ls", ListModules);
        registry.AddCommand("module info", request => Info(modules.NamedBy(request), request.Format));
        registry.AddCommand("module logs", request => Logs(modules.NamedBy(request), request));
        registry.AddCommands("module reload", (request, token) => ReloadAsync(modules.NamedBy(request), request, token));
        registry.AddCommand(CommandDescriptions.Prefix, request => DescribeForModules(request.Caller));
    }

    private CommandResult ListModules(CommandRequest request)
    {
        var statuses = modules.All.Select(static agent => agent.Status()).ToList();
        return CommandOutput.WantsJson(request)
            ? CommandOutput.Json(json => json.WriteList(statuses.Select(_replies.Describe), json.WriteValue), request.Format)
            : CommandOutput.FittedTable(request, [Columns, .. statuses.Select(Row)], OptionalColumns) with { Status = ListNotes(statuses) };
    }

    /// <summary>What the table has no row or column for.</summary>
    private string ListNotes(List<ModuleStatus> statuses)
    {
        var missing = commands.Missing.Where(name => modules.Find(name) is null).Select(Availability.ExplainMissing);
        var hidden = statuses.Select(static status => status.Availability.SourceNote).Where(static note => note.Length > 0);
        return string.Join('\n', missing.Concat(hidden).Select(static note => $"note: {note}"));
    }

    /// <summary>
    /// Every command that a module can send to the manager. Beyond Ceph's fields, <c>manifest</c> is true for the commands of a module
    /// that has a manifest. Ceph's own modules have none, and declare as <c>r</c> some commands that make changes or print secrets.
    /// </summary>
    private CommandResult DescribeForModules(CommandCaller caller)
    {
        var table = CommandCatalog.Manager.Table.Or(commands.Table);
        var described = CommandDescriptions.ToJson(table, withPositional: true);
        foreach (var (entry, description) in table.Entries.Zip(described))
        {
            var hasManifest = modules.Find(entry.Module)?.HasManifest ?? false;
            var fields = description.Value!;
            fields["manifest"] = hasManifest;
            fields["secret_args"] = new JsonArray([.. entry.Declaration.SecretNames.Select(static name => (JsonNode)name)]);
            fields[DeclarationTag.Member] = DeclarationTag.Of(entry, hasManifest);
            var permission = new CommandPermission(
                entry.Module, entry.Prefix, ImmutableDictionary<string, string>.Empty, CommandPermission.Everything);
            if (entry.Declaration.Traits.HasFlag(CommandTraits.Admin) && !caller.IsAllowed(permission))
            {
                fields["admin_only"] = true;
            }
        }

        return CommandResult.Success(described.ToJsonString());
    }

    private static CommandResult Logs(ModuleAgent agent, CommandRequest request)
    {
        var count = request.Command["lines"] is JsonValue value && value.TryGetValue<long>(out var lines) ? (int)lines : 50;
        if (request.Command["after"] is JsonValue seen && seen.TryGetValue<long>(out var after))
        {
            var (news, next) = agent.Log.After(after, count);
            var texts = new JsonArray([.. news.Select(static line => (JsonNode)$"{line}")]);
            var json = new JsonObject { ["start"] = agent.Log.Start, ["next"] = next, ["lines"] = texts };
            return CommandOutput.Json(json, request.Format);
        }

        var text = string.Concat(agent.Log.Tail(count).Select(static line => $"{line}\n"));
        return CommandResult.Success(
            text, agent.Log.Dropped > 0 ? $"{agent.Log.Dropped} lines were dropped because the module exceeded its log rate limit" : "");
    }

    private CommandResult Info(ModuleAgent agent, string format) => format == "plain"
        ? CommandResult.Success(_summary.Of(agent, env.Backend.Store))
        : CommandOutput.Json(json => json.WriteValue(_replies.Info(agent)), format is "json" ? format : "json-pretty");

    private string[] Row(ModuleStatus status) =>
    [
        status.Name,
        status.IsShared ? $"{status.Kind} (shared)" : status.Kind,
        ModuleReplies.NameOf(status.State) + (modes.IsObserved(status.Name) ? " (observe)" : ""),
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
        var text = status switch
        {
            { Availability.Kind: AvailabilityKind.Building or AvailabilityKind.Migrating } => status.Availability.KindName,
            { BlockedBy.Length: > 0 } => $"blocked: {status.BlockedBy}",
            { ReloadProblem.Length: > 0 } => $"not reloaded: {status.ReloadProblem}",
            { State: ModuleState.Disabled, Reason.Length: > 0 } => $"would not run: {status.Reason}",
            { State: ModuleState.Running or ModuleState.Disabled, Reason: "" } => status.LastError,
            _ => status.Reason,
        };
        text = text.ReplaceLineEndings(" ");
        return text.Length switch
        {
            0 => "-",
            > 160 => text[..160] + "…",
            _ => text,
        };
    }

    private async Task<CommandResult> ReloadAsync(ModuleAgent named, CommandRequest request, CancellationToken cancellationToken)
    {
        if (PackageCommands.AdminFlag(request, "no_data_copy"))
        {
            named.RefreshPlugin();
            await new StoreCopies(env, named.Name).WaiveAsync(named.Plugin?.Manifest?.StoreVersion, cancellationToken);
        }

        var module = named.Name;
        var started = env.Clock();
        var problem = await plugins.ReloadAsync(module, cancellationToken);
        var agent = modules.Find(module);
        var note = agent?.Availability.SourceNote is { Length: > 0 } hidden ? $"note: {hidden}" : "";
        if (problem is not null)
        {
            var answering = agent switch
            {
                { Current: not null } => "; the old code still runs",
                { Availability.Kind: AvailabilityKind.Disabled } => $"; enable it with '{env.EnableCommand(module)}'",
                _ => "",
            };
            return CommandResult.Failure(Errno.Invalid, $"module '{module}' was not reloaded: {problem}{answering}\n{note}".TrimEnd());
        }

        return CommandResult.Success($"module '{module}' reloaded in {(env.Clock() - started).TotalMilliseconds:0} ms\n", note);
    }
}
