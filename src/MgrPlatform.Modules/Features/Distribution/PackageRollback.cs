using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary><c>module rollback</c>. It undoes only the version that its sender has named, or that was installed when it arrived.</summary>
internal sealed class PackageRollback(
    HostEnvironment env, PackageLocks locks, PackageStore store, PackageCache cache, InstalledCode installedCode, PackageReviewer reviewer,
    PackageTrust trust, PackageTrial trial, ChangePlanner planner, PackageCommitter committer, PackageReplies replies)
{
    /// <summary>For each module whose last upgrade has failed on this manager, the checksum of the package that it had before.</summary>
    private readonly ConcurrentDictionary<string, string> _failedUpgrades = new(StringComparer.Ordinal);

    /// <param name="before">The package that was installed when the upgrade arrived.</param>
    public void NoteUpgrade(string module, StoredPackage before, bool hasSucceeded)
    {
        _failedUpgrades.TryRemove(module, out _);
        if (!hasSucceeded)
        {
            _failedUpgrades[module] = before.Sha256;
        }
    }

    /// <param name="from">The version to undo; null for that of the last upgrade.</param>
    public async Task<PackageOutcome> RollBackAsync(
        string module, string? from, bool isGranted, DataPolicy policy, string? request, ClientWatch client,
        CancellationToken cancellationToken)
    {
        // A read from the monitors would also show a commit that is in progress, which the sender cannot have seen.
        var atArrival = PackageRecords.Installations.Find(env.Backend.Store, module).Value
            ?? (await store.ReadAsync(client.Token)).Find(module) ?? throw PackageInstaller.NotInstalled(module);
        if (from is null && atArrival is { RolledBackFrom: null, Previous: not null })
        {
            RefuseAfterFailedUpgrade(module, atArrival);
        }

        var willRollBack = PackageVersion.AreSame(from ?? GuessVersionToUndo(atArrival, atArrival), atArrival.Current.Version);
        if (willRollBack && atArrival.Previous is { } expected)
        {
            await cache.EnsureAsync(module, expected, store, client.Token); // This may be a download, so it comes before the lock.
        }

        PackageOutcome outcome;
        PackageChange change;
        using (await locks.LockAsync(module, client.Token))
        {
            await planner.RequireWholeDataAsync(module, client.Token);
            await installedCode.RecordJsonFormAsync(module, client.Token);
            var records = await store.ReadAsync(client.Token);
            var old = records.Find(module) ?? throw PackageInstaller.NotInstalled(module);
            if (records.HasRun(module, request))
            {
                return old.RolledBackFrom is { } last && old.Requests![0] == request
                    ? await RepeatAsync(module, old, last, policy, cancellationToken)
                    : new PackageOutcome($"{module} was already rolled back by this command, and now has version {old.Current.Version}");
            }

            from ??= GuessVersionToUndo(atArrival, old);
            if (!PackageVersion.AreSame(from, old.Current.Version) || old.Previous is not { } previous)
            {
                return await RepeatAsync(module, old, from, policy, cancellationToken);
            }

            await cache.EnsureAsync(module, previous, store, client.Token);
            try
            {
                trust.Admit(records, previous.Sha256); // Its key may have lost the cluster's trust.
            }
            catch (CommandException error) when (error.Errno == Errno.PermissionDenied && records.RequiresSignature)
            {
                // A signature that no trusted key verifies is refused even if signatures are not required.
                var remedy = trust.IsSigned(previous.Sha256)
                    ? ""
                    : ", and install that file, because a rollback uses the stored one"
                        + ". To allow unsigned packages, run 'ceph module trust require off'";
                throw new CommandException(error.Errno, $"cannot roll back to {module} {previous.Version}: {error.Message}{remedy}");
            }

            var review = reviewer.Review(records, module, previous.Sha256, old.Current, isNewCode: false);
            review.Enforce(isGranted);
            var plugin = cache.PluginOf(module, previous.Sha256);
            var options = await planner.ReadRollbackOptionsAsync(module, old, client.Token);
            await trial.TestLoadAsync(plugin, policy, Allowed(options, isGranted), client.Token);
            options = await planner.ReadRollbackOptionsAsync(module, old, client.Token); // That load can take long.
            client.ThrowIfGone();
            var wanted = new Installation(Installation.CurrentFormat, previous, RolledBack: true)
            {
                RolledBackFrom = old.Current.Version,
                Requests = records.RequestsAfter(module, request),
            };
            change = new PackageChange(plugin, wanted, policy, Allowed(options, isGranted));
            var kept = old.PreviousOptions?.Keys.Except(options.Keys).ToList();
            var result = await committer.ChangeAsync(change, old, cancellationToken);
            replies.RequireInstalled(result);
            outcome = new PackageOutcome($"{module} was rolled back from {old.Current.Version} to {previous.Version}", review.Difference)
            {
                Note = PackageOutcome.Lines(
                    result.Data.Describe(policy),
                    Describe("these options have their previous values again", change.Options?.Keys),
                    Describe("these options were changed after the upgrade, and keep their values", kept)),
            };
        }

        return await replies.ConcludeAsync(outcome, change.Code, isEnabled: false, client, cancellationToken);
    }

    /// <summary>
    /// The version that a command without <c>--from</c> means. If the last change was a rollback, the sender may not know of it: a script
    /// runs 'upgrade || rollback', or two operators react at once. It then means the version that was rolled back, unless another command
    /// has installed that version again while this one waited for the lock.
    /// </summary>
    private static string GuessVersionToUndo(Installation atArrival, Installation now) =>
        atArrival.RolledBackFrom is { } rolledBack && !PackageVersion.AreSame(rolledBack, now.Current.Version)
            ? rolledBack
            : atArrival.Current.Version;

    private static string Describe(string what, IReadOnlyCollection<string>? options) =>
        options is { Count: > 0 } ? $"note: {what}: {string.Join(", ", options.Order(StringComparer.Ordinal))}" : "";

    /// <summary>The earlier value of the option <c>sandbox</c> may give more access.</summary>
    private static Dictionary<string, string?> Allowed(Dictionary<string, string?> options, bool isGranted) =>
        options.Where(option => isGranted || option.Key != OperatorSandbox.OptionName).ToDictionary();

    private static string HowToGoFurther(string module, Installation installed) =>
        $"to go back to {installed.Previous!.Version}, run 'ceph module rollback {module} --from {installed.Current.Version}'";

    /// <summary>The sender probably means that upgrade. Undoing the previous one would delete the version that works.</summary>
    private void RefuseAfterFailedUpgrade(string module, Installation installed)
    {
        if (_failedUpgrades.GetValueOrDefault(module) == installed.Current.Sha256)
        {
            throw new CommandException(
                Errno.Stale,
                $"nothing was changed, because the last upgrade of {module} has failed and left version {installed.Current.Version} "
                    + $"installed; {HowToGoFurther(module, installed)}");
        }
    }

    /// <summary>Replies to a command that finds nothing to undo. It succeeds if that version was undone already.</summary>
    private async Task<PackageOutcome> RepeatAsync(
        string module, Installation installed, string from, DataPolicy policy, CancellationToken cancellationToken)
    {
        var version = installed.Current.Version;
        var isInstalled = PackageVersion.AreSame(from, version);
        if (isInstalled && !installed.RolledBack)
        {
            throw new CommandException(
                Errno.NotFound, $"cannot roll back: {module} {version} is the first version installed in this cluster");
        }

        if (!isInstalled && !(installed.RolledBackFrom is { } rolledBack && PackageVersion.AreSame(from, rolledBack)))
        {
            throw new CommandException(
                Errno.Stale, $"nothing was changed, because {module} now has version {version}, and not {ModuleText.Printable(from)}");
        }

        if (policy.IsForced)
        {
            await cache.EnsureAsync(module, installed.Current, store, cancellationToken);
            await committer.TryFinishDowngradeAsync(cache.PluginOf(module, installed.Current.Sha256), installed, cancellationToken);
        }

        var rest = installed.Previous is null
            ? "the cluster keeps no older version"
            : env.Options.Hints.Adapt($"nothing was changed; {HowToGoFurther(module, installed)}");
        return new PackageOutcome($"{module} was already rolled back to {version}; {rest}")
        {
            Note = policy.Restores ? DataPlan.NothingRestored : "",
        };
    }
}
