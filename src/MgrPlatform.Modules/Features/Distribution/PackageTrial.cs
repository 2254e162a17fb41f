using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Finds what would refuse a package before the running module is stopped for it.</summary>
internal sealed class PackageTrial(
    HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands, AgentFactory agents, PackageCache cache,
    ChangePlanner planner, PackageReplies replies)
{
    /// <summary>Loads the package once, with its future options and data, without starting it.</summary>
    /// <exception cref="CommandException">The package must not be committed.</exception>
    public async Task<LoadResult> TestLoadAsync(
        Plugin plugin, DataPolicy policy, Dictionary<string, string?> newOptions, CancellationToken cancellationToken)
    {
        var module = plugin.Name;
        var data = await planner.DecideAsync(plugin, policy, cancellationToken);
        await using var trial = data.Refusal is { } refusal ? throw refusal : agents.Create(module, plugin);
        trial.TrialChange = planner.Plan(module, newOptions, data);
        if (data.Restored is { } copy)
        {
            // This also proves that the copy is whole, before the module is stopped for it.
            var values = (await new StoreCopies(env, module).LoadAsync(copy, cancellationToken)).Values;
            trial.TrialStore = KeySnapshot.Of(
                values.Select(pair => KeyValuePair.Create(StoreKey.Of(module, pair.Key), Encoding.UTF8.GetString(pair.Value))));
        }

        var result = await LoadResult.LoadAsync(trial, commands, cancellationToken);
        var installed = PackageRecords.Installations.Find(env.Backend.Store, module).Value?.Current;
        if (installed?.Version != plugin.Version && (result.Problem is null || !result.Declarations.Options.IsEmpty))
        {
            // This comes first, because such a value may be why the code reports that it cannot run.
            var withoutReplaced = planner.Plan(module, newOptions.Keys.ToDictionary(static name => name, static _ => (string?)null));
            await RequireValidOptionsAsync(plugin, result.Declarations, withoutReplaced, cancellationToken);
        }

        if (result.Problem is { } problem)
        {
            var reason = problem.Replace(plugin.Folder, module, StringComparison.Ordinal);
            throw replies.NotLoaded(plugin, "nothing was changed", reason);
        }

        // Nothing is taken away if the module's code is lost, or is this code. A package that has just arrived is not scanned yet.
        var replaced = installed is not null && cache.Has(installed.Sha256, module)
            ? cache.FolderOf(installed.Sha256, module)
            : modules.Find(module)?.Plugin?.Folder;
        var replacesCode = replaced is not null && replaced != plugin.Folder;
        if (replacesCode && UnfinishedJobs.MissingFrom(trial.Declarations, env.Backend, module) is [var first, ..] missing)
        {
            throw new CommandException(
                Errno.Busy,
                $"{module} {plugin.Version} has no code for {UnfinishedJobs.Describe(missing)}, so nothing was changed; "
                    + $"wait for the end, or run 'ceph module job cancel {module} {ShellWords.Quote(first.Id)}'");
        }

        return result;
    }

    /// <summary>Reads the values from the monitors, because the operator may have set one a moment ago.</summary>
    private async Task RequireValidOptionsAsync(
        Plugin plugin, ModuleDeclarations declarations, PendingChange change, CancellationToken cancellationToken)
    {
        var module = plugin.Name;
        var table = new OptionTable(module, declarations.Options);
        var shared = change.ApplyTo(await env.Backend.ReadSharedOptionsAsync(cancellationToken), module);
        var own = await env.Backend.ReadOwnOptionsAsync(cancellationToken);
        bool IsStoredSecret(InvalidOption option) => agents.Secrets.Find(module, option.Name) is not null;
        IEnumerable<string> Describe(KeySnapshot values, string section, bool areSecrets = false) =>
            from option in InvalidOption.FindAll(table, module, values, manager: null)
                .Concat(HostOptions.FindInvalidRestrictions(module, declarations.Options, values))
            where IsStoredSecret(option) == areSecrets
            select $"{option.Problem}; {agents.Secrets.AdviseOn(option, section, isNewCode: true)}";
        string[] problems =
        [
            .. Describe(shared, "mgr"), .. Describe(own, $"mgr.{env.Backend.Identity.ManagerId}"),
            .. Describe(agents.Secrets.GetOptions(), "mgr", areSecrets: true),
        ];
        if (problems.Length > 0)
        {
            throw new CommandException(
                Errno.Invalid,
                $"nothing was changed, because {module} {plugin.Version} cannot read a stored value: {string.Join('\n', problems)}");
        }
    }
}
