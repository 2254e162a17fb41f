using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Secrets;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary><c>module options</c>.</summary>
internal sealed class StoredSettings(HostEnvironment env, ModuleDirectory modules, ModuleSecrets secrets, EarlyInspection inspection)
    : IHostFeature
{
    private static readonly string[] Columns = ["name", "type", "value", "default", "allowed", "description"];

    public void Register(FeatureRegistry registry) =>
        registry.AddCommands("module options", (request, token) => ListAsync(modules.NamedBy(request), request, token));

    private async Task<CommandResult> ListAsync(ModuleAgent agent, CommandRequest request, CancellationToken cancellationToken)
    {
        // A package that was just installed with --no-enable has not been inspected yet.
        if (agent.IsUnknown)
        {
            await inspection.DescribeAsync(agent, isUrgent: false, cancellationToken);
        }

        var options = HostOptions.AddTo(agent.Declarations.Options);
        var result = CommandOutput.WantsJson(request)
            ? CommandOutput.Json(new JsonArray([.. options.Select(option => ToJson(agent, option))]), request.Format)
            : CommandOutput.Rows(request, Columns, options.Select(option => Row(agent, option, isForPerson: true)));
        return result with { Status = ReloadNote(agent) ?? agent.FindOutdatedHeapLimit() ?? "" };
    }

    private string[] Row(ModuleAgent agent, OptionDeclaration option, bool isForPerson)
    {
        var (value, fallback) = (env.Backend.Options.GetValueOrDefault(KeyOf(agent, option), ""), $"{option.Default}");
        if (IsSecret(agent, option))
        {
            var state = IsSet(agent, option) ? "(secret, set)" : "(secret, not set)";
            (value, fallback) = (isForPerson ? state : "", "");
        }

        var allowed = option.Min is null && option.Max is null ? string.Join('|', option.EnumAllowed) : $"{option.Min}..{option.Max}";
        return [option.Name, option.Type, value, fallback, allowed, option.Description];
    }

    private JsonObject ToJson(ModuleAgent agent, OptionDeclaration option)
    {
        var cells = Row(agent, option, isForPerson: false);
        var json = new JsonObject(Columns.Zip(cells, static (column, cell) => KeyValuePair.Create(column, (JsonNode?)cell)));
        if (IsSecret(agent, option))
        {
            json["secret"] = true;
        }

        json["enum_allowed"] = new JsonArray([.. option.EnumAllowed.Select(static value => (JsonNode)value)]);
        json["is_set"] = IsSet(agent, option);
        json["needs_reload"] = NeedsReload(agent, option)
            || (option.Name == OperatorLimits.Memory && agent.FindOutdatedHeapLimit() is not null);
        json["sensitive"] = IsSecret(agent, option) || OptionReview.IsSensitive(option);
        json["problem"] = OptionReview.FindProblem(agent, option.Name, env.Backend.Options.GetValueOrDefault(KeyOf(agent, option)));
        return json;
    }

    /// <summary>Ceph's modules are left out: they rarely declare <c>runtime</c>, and most read their options again anyway.</summary>
    private bool NeedsReload(ModuleAgent agent, OptionDeclaration option) =>
        agent.Current is { Plugin.IsCephPlugin: false, OptionsAtLoad: { } loaded } run
        && !option.Runtime
        && !run.Declarations.All<IDeclaredItem>().Any(item => item.FollowedOption == option.Name)
        && loaded.GetValueOrDefault(KeyOf(agent, option)) != secrets.GetOptions().GetValueOrDefault(KeyOf(agent, option));

    private string? ReloadNote(ModuleAgent agent)
    {
        var changed = agent.Declarations.Options.Where(option => NeedsReload(agent, option)).Select(static option => option.Name).ToList();
        return changed.Count == 0 ? null : $"the module may still use the old value of {string.Join(", ", changed)}, "
            + agent.AdaptHints($"which it does not declare as 'runtime'; to apply the change, run 'ceph module reload {agent.Name}'");
    }

    private bool IsSecret(ModuleAgent agent, OptionDeclaration option) =>
        option.IsSecret || secrets.Find(agent.Name, option.Name) is not null;

    private bool IsSet(ModuleAgent agent, OptionDeclaration option) =>
        secrets.GetOptions().ContainsKey(KeyOf(agent, option));

    private static string KeyOf(ModuleAgent agent, OptionDeclaration option) => StoreKey.Of(agent.Name, option.Name);
}
