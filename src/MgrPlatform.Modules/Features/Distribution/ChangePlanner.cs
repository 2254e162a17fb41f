using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Commits a module's package together with its options and data. The caller holds the module's lock.</summary>
internal sealed class ChangePlanner(HostEnvironment env, ModuleDirectory modules, PackageStore store, PendingChanges pending)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    /// <summary>ceph-mon commits each key separately, so replacing a large store takes minutes.</summary>
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Completes when the module's runs have exited and their last writes are over.</summary>
    /// <returns>Dispose it to resume the module.</returns>
    public async Task<IDisposable> SuspendAsync(string module, ModuleInput.Suspend request, CancellationToken cancellationToken)
    {
        var agent = modules.Find(module);
        var suspension = new Lease(() => agent?.Post(new ModuleInput.Resume()));
        try
        {
            await (agent?.RequestAsync(request, cancellationToken) ?? Task.CompletedTask);
            if (agent is { Current: null })
            {
                await agent.Writes.WhenDone.WaitAsync(cancellationToken);
            }

            return suspension;
        }
        catch
        {
            suspension.Dispose();
            throw;
        }
    }

    /// <summary>Reads the version from the monitors, because the local copy may be one change behind right after a failover.</summary>
    public async Task<DataPlan> DecideAsync(Plugin code, DataPolicy policy, CancellationToken cancellationToken)
    {
        var key = StoreVersionRecord.Records.Prefix + code.Name;
        var version = (await env.Backend.ReadStoreAsync(key, cancellationToken)).GetValueOrDefault(key);
        DataPlan Decide(int? revertedKeys) => DataPlan.Decide(
            code, new StoredData(env.Backend.Store.With(key, version), code.Name), policy, env.Options.MaxStoreCopyBytes, revertedKeys);

        // Only an operator who restores the copy, or is advised to, needs the count.
        var plan = Decide(revertedKeys: null);
        return plan is { RestorableCopy: { } copy, IsUndo: false } && policy is { IsForced: false, Source: not DataPolicy.Kind.Return }
            ? Decide(await CountRevertedAsync(code.Name, copy, cancellationToken))
            : plan;
    }

    /// <summary>The values that these options have in the section <c>mgr</c>, or are about to get. Null if there are no options.</summary>
    public async Task<Dictionary<string, string?>?> ReadValuesAsync(
        string module, Dictionary<string, string?>? options, CancellationToken cancellationToken)
    {
        if (options is not { Count: > 0 })
        {
            return null;
        }

        var change = PendingChange.Find(env.Backend.Store, module);
        var stored = await env.Backend.ReadSharedOptionsAsync(cancellationToken);
        var current = change?.ApplyTo(stored, module) ?? stored;
        return options.Keys.ToDictionary(static name => name, name => current.GetValueOrDefault(StoreKey.Of(module, name)));
    }

    /// <summary>What a rollback sets the options to. It leaves those that were changed after the upgrade.</summary>
    public async Task<Dictionary<string, string?>> ReadRollbackOptionsAsync(
        string module, Installation installed, CancellationToken cancellationToken)
    {
        var current = await ReadValuesAsync(module, installed.Options, cancellationToken);
        return (installed.PreviousOptions ?? [])
            .Where(option => IsUnchanged(option.Key))
            .ToDictionary();

        bool IsUnchanged(string name) =>
            Installation.Abridge(current?.GetValueOrDefault(name)) == installed.Options?.GetValueOrDefault(name);
    }

    /// <summary>The change to store. It takes over the options of one that is not finished, because only one can be in force.</summary>
    public PendingChange Plan(string module, Dictionary<string, string?>? options, DataPlan? data = null)
    {
        Dictionary<string, string?> merged = new(PendingChange.Find(env.Backend.Store, module)?.Options ?? [], StringComparer.Ordinal);
        foreach (var (name, value) in options ?? [])
        {
            merged[name] = value;
        }

        var id = RecordId.Create(env.Time);
        return new PendingChange(PendingChange.CurrentFormat, id, null, merged.Count > 0 ? merged : null, data?.Restored)
        {
            SkipsCopy = data?.SkipsCopy == true,
            IsUndo = data?.IsUndo == true,
        };
    }

    /// <param name="installation">Null removes the package.</param>
    public async Task CommitAsync(string module, Installation? installation, PendingChange change, CancellationToken cancellationToken)
    {
        var hasChange = change.Options is not null || change.Data is not null;
        if (hasChange)
        {
            await StoreAsync(module, change with { Package = installation?.Current.Sha256 }, cancellationToken);
        }

        var committed = installation is null ? null : installation with { Change = hasChange ? change.Id : null };
        await store.CommitAsync(module, committed, cancellationToken);
        await RemoveOthersAsync(module, change, cancellationToken);
    }

    /// <summary>Replaces the data of a suspended module, and leaves its package as it is.</summary>
    public async Task CommitDataAsync(string module, PendingChange change, CancellationToken cancellationToken)
    {
        await StoreAsync(module, change, cancellationToken);
        await RemoveOthersAsync(module, change, cancellationToken);
    }

    /// <summary>Data that is half replaced must not meet other code, and another change must not take its place.</summary>
    /// <exception cref="CommandException">The replacement has failed, or takes too long.</exception>
    public async Task RequireWholeDataAsync(string module, CancellationToken cancellationToken)
    {
        if (await WaitAsync(module, static change => change.Data is not null || change.Package is null, cancellationToken) is { } reason)
        {
            throw new CommandException(Errno.Busy, $"nothing was changed, because {reason}; try again later");
        }
    }

    /// <returns>Null when the module has no such change any more, or else the reason.</returns>
    public async Task<string?> WaitAsync(string module, Func<PendingChange, bool> isAwaited, CancellationToken cancellationToken)
    {
        var start = env.Clock();
        var hasSeenAttempt = false;
        while (PendingChange.Find(env.Backend.Store, module) is { } change && isAwaited(change))
        {
            hasSeenAttempt |= pending.IsBusy(module);
            var problem = pending.FindProblem(module, change);
            var timeout = hasSeenAttempt ? BusyTimeout : WaitTimeout;
            if (problem is not null || env.Clock() - start > timeout)
            {
                return $"the last change of the options or data of {module} is unfinished{ModuleAgent.Because(problem ?? "")}";
            }

            await Task.Delay(PollInterval, env.Time, cancellationToken);
        }

        return null;
    }

    /// <returns>Null if the copy is damaged, which its restore reports.</returns>
    private async Task<int?> CountRevertedAsync(string module, StoreCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            var copies = new StoreCopies(env, module);
            var old = await copies.LoadAsync(copy, cancellationToken);
            return ModuleStore.CountDifferences(old, await copies.Store.ReadAsync(cancellationToken));
        }
        catch (CommandException)
        {
            return null;
        }
    }

    private Task StoreAsync(string module, PendingChange change, CancellationToken cancellationToken) =>
        PendingChange.Records.PutAsync(env.Backend, $"{module}/{change.Id}", change, cancellationToken);

    /// <summary>Removes the changes that were replaced, or that an interrupted command never committed.</summary>
    private async Task RemoveOthersAsync(string module, PendingChange kept, CancellationToken cancellationToken)
    {
        foreach (var (id, _) in PendingChange.Records.List(env.Backend.Store, $"{module}/").Where(pair => pair.Name != kept.Id))
        {
            await PendingChange.Records.RemoveAsync(env.Backend, $"{module}/{id}", cancellationToken);
        }
    }
}
