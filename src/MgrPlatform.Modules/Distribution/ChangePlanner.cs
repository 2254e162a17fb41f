using System.Security.Cryptography;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Distribution;

/// <summary>Commits a module's package together with its options and data. The caller holds the module's lock.</summary>
internal sealed class ChangePlanner(HostEnvironment env, PackageStore store, PendingChanges pending)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    /// <summary>ceph-mon commits each key separately, so replacing a large store takes minutes.</summary>
    private static readonly TimeSpan BusyTimeout = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The values that these options have, or are about to get. Null if there are no options.</summary>
    public Dictionary<string, string?>? ReadValues(string module, Dictionary<string, string?>? options)
    {
        var current = PendingChange.Find(env.Backend.Store, module)?.ApplyTo(env.Backend.Options, module) ?? env.Backend.Options;
        return options is not { Count: > 0 }
            ? null
            : options.Keys.ToDictionary(static name => name, name => current.GetValueOrDefault(StoreKey.Of(module, name)));
    }

    /// <summary>The change to store. It takes over the options of one that is not finished, because only one can be in force.</summary>
    /// <param name="package">See <see cref="PendingChange.Package"/>.</param>
    public PendingChange Plan(string module, string? package, PackageExtras extras)
    {
        Dictionary<string, string?> options = new(PendingChange.Find(env.Backend.Store, module)?.Options ?? [], StringComparer.Ordinal);
        foreach (var (name, value) in extras.Options ?? [])
        {
            options[name] = value;
        }

        var id = $"{env.Time.GetUtcNow().ToUnixTimeMilliseconds()}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        return new PendingChange(
            PendingChange.CurrentFormat, id, package, options.Count > 0 ? options : null, extras.Data, extras.SkipsCopy);
    }

    /// <param name="installation">Null removes the package.</param>
    public async Task CommitAsync(string module, Installation? installation, PackageExtras extras, CancellationToken cancellationToken)
    {
        var change = Plan(module, installation?.Current.Sha256, extras);
        var hasChange = change.Options is not null || change.Data is not null;
        if (hasChange)
        {
            await StoreAsync(module, change, cancellationToken);
        }

        var committed = installation is null ? null : installation with { Change = hasChange ? change.Id : null };
        await store.CommitAsync(module, committed, cancellationToken);
        await RemoveOthersAsync(module, change, cancellationToken);
    }

    /// <summary>Replaces the module's data, and leaves its package as it is.</summary>
    public async Task ImportAsync(string module, PackageExtras extras, CancellationToken cancellationToken)
    {
        var change = Plan(module, package: null, extras);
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

    /// <summary>Decides what happens to the stored data, before anything is changed.</summary>
    /// <returns>The copy that replaces the data; null if the code starts on the present data.</returns>
    /// <exception cref="CommandException">The code must not start.</exception>
    public StoreCopy? ChooseData(StoreChange data, DataOrder order)
    {
        var copies = new StoreCopies(env, data.Plugin.Name);
        var fitting = data.IsDowngrade ? copies.FindReadable(data.Plugin) : null;
        var isLossless = copies.IsMigrationUnfinished && copies.IsBeforeMigration(fitting);
        var chosen = order.Restores || (isLossless && !order.IsForced) ? fitting : null;
        if (chosen is null && data.FindRefusal(order.IsForced) is { } refusal)
        {
            var age = copies.IsBeforeMigration(fitting) ? "" : ", which may be older than the last migration";
            var lack = order.Restores && data.IsDowngrade ? $"no copy of the data has version {data.To} or lower, and " : "";
            var message = fitting is null
                ? $"{lack}{refusal.Message}"
                : $"{data.Conflict}, so nothing was changed; repeat the command with --restore-data to restore its copy "
                    + $"({fitting.Describe()}{age}), or with --force to start that code although it may misread the data";
            throw new CommandException(refusal.Errno, message);
        }

        var makesCopy = chosen is null ? copies.IsCopyDue(data.Plugin) : !isLossless;
        return makesCopy && !order.SkipsCopy && copies.FindSizeProblem() is { } problem
            ? throw new CommandException(
                Errno.FileTooBig, $"{data.Plugin.Name} was not changed, because {problem}; to go on without a copy, add --no-data-copy")
            : chosen;
    }

    /// <summary>Records whether the migration that a command causes needs a copy. An earlier command's waiver must not apply.</summary>
    public Task RecordWaiverAsync(StoreChange data, DataOrder order, CancellationToken cancellationToken) => data.To > data.From
        ? new StoreCopies(env, data.Plugin.Name).WaiveAsync(order.SkipsCopy ? data.To : null, cancellationToken)
        : Task.CompletedTask;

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
