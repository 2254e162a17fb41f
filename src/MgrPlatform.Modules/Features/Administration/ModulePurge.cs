using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Runs.Secrets;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary><c>module purge</c>. It is stored like the import of an empty store, so the next manager finishes it.</summary>
internal sealed class ModulePurge(
    HostEnvironment env, FeatureRegistry features, ModuleRegistry plugins, ActionLog actionLog, PackageLocks locks, ChangePlanner planner,
    PendingChanges pending, PurgedFolders folders) : IHostFeature
{
    /// <summary>Longer than a step in progress and the module's <c>shutdown</c> take by default.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    public void Register(FeatureRegistry registry)
    {
        registry.AddCommands("module purge", PurgeAsync);
        registry.PurgeSteps.Add((module, _, cancellationToken) => ModuleApiKeys.RevokeAsync(env.Backend, module, cancellationToken));
    }

    private async Task<CommandResult> PurgeAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var module = $"{request.Command["module"]}";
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

        using var locked = await locks.LockAsync(module, cancellationToken);
        RequireDisabled(module);
        plugins.Apply(); // The module must be stopped with the reason 'disable', which makes it undo its changes.
        var isStopping = $"module '{module}' is still stopping, so nothing was deleted; try again later";
        using var suspension = await LimitAsync(token => planner.SuspendAsync(module, new(), token), isStopping, cancellationToken);
        await LimitAsync(token => WaitForWorkAsync(module, token), isStopping, cancellationToken);
        await actionLog.WhenSavedAsync(cancellationToken); // A write in progress would bring a page back.
        RequireDisabled(module);
        var what = DescribeData(module);
        await DeleteAsync(module, cancellationToken);
        var warnings =
            from name in NamesOf(module, env.Backend.Options)
            select $"warning: the option '{name}' is still set in another section than 'mgr'; 'ceph config dump' shows which";
        return CommandResult.Success($"deleted {what}\n", string.Join('\n', warnings));
    }

    /// <summary>The order is for a purge that is interrupted. No job outlives the data, and no data outlives its records.</summary>
    private async Task DeleteAsync(string module, CancellationToken cancellationToken)
    {
        await JobStore.Records.RemoveAllAsync(env.Backend, module, cancellationToken);
        var copies = new StoreCopies(env, module);
        // If there are copies, the change itself deletes all pieces. Otherwise, an interrupted import may have left some.
        var mayLeavePieces = copies.Record.Copies.Length == 0
            && (StoreCopyRecord.Records.Find(env.Backend.Store, module).Exists
                || PendingChange.Records.NamesOf(env.Backend.Store, module).Any());
        var empty = new StoreExport(module, 1, null, null, new Dictionary<string, byte[]>());
        var change = planner.Plan(module, options: null) with
        {
            Options = NamesOf(module, env.Backend.Options).ToDictionary(static name => name, static string? (_) => null),
            Data = await copies.UploadAsync(empty, "by a purge", cancellationToken),
            SkipsCopy = true,
            IsPurge = true,
        };
        await planner.CommitDataAsync(module, change, cancellationToken);
        if (await pending.FinishAsync(module, static _ => true) is { } problem)
        {
            throw new CommandException(pending.ErrnoOf(module), $"the purge of '{module}' has begun, but {problem}; repeat the command");
        }

        if (mayLeavePieces)
        {
            await copies.PurgeAsync(cancellationToken);
        }

        do
        {
            // A command for a job can arrive meanwhile, and store that job again.
            await JobStore.Records.RemoveAllAsync(env.Backend, module, cancellationToken);
            var isChanged = $"the jobs of module '{module}' are still being changed; repeat the command";
            await LimitAsync(token => WaitForWorkAsync(module, token), isChanged, cancellationToken);
        }
        while (JobStore.Records.NamesOf(env.Backend.Store, module).Any());

        actionLog.Forget(module);
        if (await folders.DeleteAsync(module).WaitAsync(cancellationToken) is { } failure)
        {
            throw new CommandException(Errno.InputOutput, $"the purge of '{module}' has begun, but {failure}; the manager keeps trying");
        }
    }

    private static IEnumerable<string> NamesOf(string module, KeySnapshot keys) =>
        keys.Below(StoreKey.PrefixOf(module)).Select(static pair => pair.Key);

    /// <summary>The host stores the results of a module's last schedules and jobs after the module has exited.</summary>
    private async Task<bool> WaitForWorkAsync(string module, CancellationToken cancellationToken)
    {
        while ((await Task.WhenAll(features.BackgroundWork.Select(work => work.IsSettledAsync(module))).WaitAsync(cancellationToken))
            .Contains(false))
        {
            await Task.Delay(PollInterval, env.Time, cancellationToken);
        }

        return true;
    }

    /// <param name="busy">The error after <see cref="StopTimeout"/>.</param>
    private async Task<T> LimitAsync<T>(Func<CancellationToken, Task<T>> wait, string busy, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(StopTimeout, env.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await wait(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandException(Errno.Busy, busy);
        }
    }

    private void RequireDisabled(string module)
    {
        if (env.Backend.EnabledModules.Contains(module))
        {
            throw new CommandException(Errno.Busy, $"module '{module}' is enabled; run 'ceph mgr module disable {module}' first");
        }
    }

    private string DescribeData(string module)
    {
        var backend = env.Backend;
        var options = NamesOf(module, backend.Options).Count() + StoredSecret.Records.NamesOf(backend.Store, module).Count();
        var jobs = UnfinishedJobs.Of(backend, module) is [_, ..] unfinished
            ? $", and {UnfinishedJobs.Describe(unfinished)} without any clean-up"
            : "";
        var copies = StoreCopyRecord.Of(backend.Store, module).Copies.Length > 0 ? ", with the copies of its store" : "";
        var apiKeys = ModuleApiKeys.PlacesOf(backend.Store, module) is [_, ..] places ? $", its {places.Count} API key(s)" : "";
        return $"{options} option(s) and {NamesOf(module, backend.Store).Count()} key(s) of module '{module}'{copies}{apiKeys}"
            + $", the files in its data directory{jobs}";
    }
}
