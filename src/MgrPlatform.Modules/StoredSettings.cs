using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Schedules;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Services;

namespace MgrPlatform.Modules;

/// <summary>What the cluster keeps for a module: <c>module options</c> and <c>module purge</c>.</summary>
internal static class StoredSettings
{
    private static readonly string[] Columns = ["name", "type", "value", "default", "allowed", "description"];

    public static CommandResult List(HostContext context, ModuleAgent agent, CommandRequest request)
    {
        var options = HostOptions.AddTo(agent.Declarations.Options);
        var result = HostCommands.WantsJson(request)
            ? HostCommands.Json(new JsonArray([.. options.Select(option => ToJson(context, agent, option))]), request.Format)
            : HostCommands.Rows(request, Columns, options.Select(option => Row(context, agent, option, isForPerson: true)));
        return result with { Status = ReloadNote(context, agent) };
    }

    public static async Task<CommandResult> PurgeAsync(
        HostContext context, string module, CommandRequest request, CancellationToken cancellationToken)
    {
        var backend = context.Backend;
        if (!ManifestReader.NamePattern().IsMatch(module))
        {
            return CommandResult.Failure(Errno.Invalid, $"'{module}' is not a valid module name");
        }

        if (backend.EnabledModules.Contains(module))
        {
            return CommandResult.Failure(Errno.Busy, $"module '{module}' is enabled; run 'ceph mgr module disable {module}' first");
        }

        bool IsIts(string key) => key.StartsWith($"mgr/{module}/", StringComparison.Ordinal);
        var (options, keys) = (backend.Options.Keys.Where(IsIts).ToList(), backend.Store.Keys.Where(IsIts).ToList());
        List<string> OwnedBelow(string prefix) =>
            [.. backend.Store.Keys.Where(key => key.StartsWith($"{prefix}{module}/", StringComparison.Ordinal))];
        var secrets = OwnedBelow(ModuleSecrets.Prefix);
        var what = $"{options.Count + secrets.Count} option(s) and {keys.Count} key(s) of module '{module}'";
        if (request.Command["yes_i_really_mean_it"]?.GetValue<bool>() != true)
        {
            return CommandResult.Failure(Errno.PermissionDenied, $"this permanently deletes {what}; add --yes-i-really-mean-it");
        }

        foreach (var option in options)
        {
            await backend.SetOptionAsync(option, null, cancellationToken);
        }

        foreach (var key in keys.Concat(secrets).Concat(OwnedBelow(ScheduleStore.Prefix)))
        {
            await backend.SetStoreAsync(key, null, cancellationToken);
        }

        await context.Actions.PurgeAsync(module, cancellationToken);
        await context.Modes.ActAsync(module, cancellationToken);
        return CommandResult.Success($"deleted {what}\n");
    }

    private static string[] Row(HostContext context, ModuleAgent agent, OptionDeclaration option, bool isForPerson)
    {
        var (value, fallback) = (context.Backend.Options.GetValueOrDefault(KeyOf(agent, option), ""), $"{option.Default}");
        if (IsSecret(context, agent, option))
        {
            var state = IsSet(context, agent, option) ? "(secret, set)" : "(secret, not set)";
            (value, fallback) = (isForPerson ? state : "", "");
        }

        var allowed = option.Min is null && option.Max is null ? string.Join('|', option.EnumAllowed) : $"{option.Min}..{option.Max}";
        return [option.Name, option.Type, value, fallback, allowed, option.Description];
    }

    private static JsonObject ToJson(HostContext context, ModuleAgent agent, OptionDeclaration option)
    {
        var cells = Row(context, agent, option, isForPerson: false);
        var json = new JsonObject(Columns.Zip(cells, static (column, cell) => KeyValuePair.Create(column, (JsonNode?)cell)));
        if (IsSecret(context, agent, option))
        {
            json["secret"] = true;
            json["is_set"] = IsSet(context, agent, option);
        }

        return json;
    }

    /// <summary>Ceph's modules are left out: they rarely declare <c>runtime</c>, and most read their options again anyway.</summary>
    private static string ReloadNote(HostContext context, ModuleAgent agent)
    {
        if (agent.Current is not { Plugin.IsCephPlugin: false, OptionsAtLoad: { } loaded } run)
        {
            return "";
        }

        var current = context.Secrets.Options;
        var changed = run.Declarations.Options
            .Where(option => !option.Runtime && !run.Declarations.Schedules.Any(schedule => schedule.IntervalOption?.Name == option.Name))
            .Where(option => loaded.GetValueOrDefault(KeyOf(agent, option)) != current.GetValueOrDefault(KeyOf(agent, option)))
            .Select(static option => option.Name)
            .ToList();
        return changed.Count == 0 ? "" : $"the module may still use the old value of {string.Join(", ", changed)}, "
            + $"which it does not declare as 'runtime'; to apply the change, run 'ceph module reload {agent.Name}'";
    }

    private static bool IsSecret(HostContext context, ModuleAgent agent, OptionDeclaration option) =>
        option.IsSecret || context.Secrets.Find(agent.Name, option.Name) is not null;

    private static bool IsSet(HostContext context, ModuleAgent agent, OptionDeclaration option) =>
        context.Secrets.Options.ContainsKey(KeyOf(agent, option));

    private static string KeyOf(ModuleAgent agent, OptionDeclaration option) => $"mgr/{agent.Name}/{option.Name}";
}
