using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Jobs;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Options;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;
using MgrPlatform.Modules.Tables;

namespace MgrPlatform.Modules.Administration;

/// <summary>What the cluster keeps for a module: <c>module options</c> and <c>module purge</c>.</summary>
internal sealed class StoredSettings(
    HostEnvironment env, FeatureRegistry features, ModuleDirectory modules, ModuleSecrets secrets, ActionLog actionLog,
    EarlyInspection inspection, PendingChanges changes) : IHostFeature
{
    private static readonly string[] Columns = ["name", "type", "value", "default", "allowed", "description"];

    public void Register(FeatureRegistry registry)
    {
        registry.AddCommands("module options", (request, token) => ListAsync(modules.NamedBy(request), request, token));
        registry.AddCommands("module purge", (request, token) => PurgeAsync($"{request.Command["module"]}", request, token));
    }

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

    private async Task<CommandResult> PurgeAsync(string module, CommandRequest request, CancellationToken cancellationToken)
    {
        if (!ManifestReader.NamePattern().IsMatch(module))
        {
            return CommandResult.Failure(Errno.Invalid, $"'{module}' is not a valid module name");
        }

        RequireDisabled(module);
        if (request.Command["yes_i_really_mean_it"]?.GetValue<bool>() != true)
        {
            return CommandResult.Failure(
                Errno.PermissionDenied, $"this permanently deletes {DescribeData(module)}; add --yes-i-really-mean-it");
        }

        if (!await PurgeSteps.WaitForWritersAsync(() => HasStoppedAsync(module, cancellationToken), env.Time, cancellationToken))
        {
            return CommandResult.Failure(Errno.Busy, $"module '{module}' is still stopping, so nothing was deleted; try again later");
        }

        await actionLog.WhenSavedAsync(cancellationToken); // A write in progress would bring a page back.
        RequireDisabled(module);
        var what = DescribeData(module);
        await new StoreCopies(env, module).PurgeAsync(cancellationToken);
        do
        {
            // A command for a job can arrive meanwhile, and store that job again.
            await PurgeSteps.DeleteRecordsAsync(env.Backend, features.Records, module, cancellationToken);
            if (!await PurgeSteps.WaitForWritersAsync(() => HasStoppedAsync(module, cancellationToken), env.Time, cancellationToken))
            {
                return CommandResult.Failure(Errno.Busy, $"the jobs of module '{module}' are still being changed; repeat the command");
            }
        }
        while (JobStore.Records.NamesOf(env.Backend.Store, module).Any());

        actionLog.Forget(module);
        foreach (var option in KeysOf(module, env.Backend.Options.Keys))
        {
            await env.Backend.SetOptionAsync(option, null, cancellationToken);
        }

        foreach (var key in KeysOf(module, env.Backend.Store.Keys))
        {
            await env.Backend.SetStoreAsync(key, null, cancellationToken);
        }

        return CommandResult.Success($"deleted {what}\n");
    }

    private void RequireDisabled(string module)
    {
        if (env.Backend.EnabledModules.Contains(module))
        {
            throw new CommandException(
                Errno.Busy, $"module '{module}' is enabled; run 'ceph mgr module disable {module}' first");
        }
    }

    /// <summary>A disabled module can still write from its <c>shutdown</c>, and the host stores the results of its last work.</summary>
    private async Task<bool> HasStoppedAsync(string module, CancellationToken cancellationToken)
    {
        RequireDisabled(module);
        if (changes.IsBusy(module))
        {
            return false;
        }

        if (modules.Find(module) is { } agent
            && (agent.State is ModuleState.Starting or ModuleState.Running or ModuleState.Draining || agent.Runs.Folders.Any()))
        {
            return false;
        }

        var settled = await Task.WhenAll(features.BackgroundWork.Select(work => work.IsSettledAsync(module))).WaitAsync(cancellationToken);
        return settled.All(static isSettled => isSettled);
    }

    private string DescribeData(string module)
    {
        var backend = env.Backend;
        var options = KeysOf(module, backend.Options.Keys).Count + StoredSecret.Records.NamesOf(backend.Store, module).Count();
        var jobs = UnfinishedJobs.Of(backend, module) is [_, ..] unfinished
            ? $", and {UnfinishedJobs.Describe(unfinished)} without any clean-up"
            : "";
        var copies = StoreCopyRecord.Of(backend.Store, module).Copies.Length > 0 ? ", with the copies of its store" : "";
        return $"{options} option(s) and {KeysOf(module, backend.Store.Keys).Count} key(s) of module '{module}'{copies}{jobs}";
    }

    private static List<string> KeysOf(string module, IEnumerable<string> keys) =>
        [.. keys.Where(key => key.StartsWith(StoreKey.PrefixOf(module), StringComparison.Ordinal))];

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
