using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary><c>module rollback</c>. It undoes only the version that its sender has named.</summary>
internal sealed class PackageRollback(
    HostEnvironment env, PackageLocks locks, PackageStore store, PackageCache cache, InstalledCode installedCode, PackageReviewer reviewer,
    PackageTrust trust, PackageTrial trial, ChangePlanner planner, PackageCommitter committer, PackageReplies replies)
{
    /// <param name="from">The version to undo. The command's table does not require it, so that the error can name that version.</param>
    public async Task<PackageOutcome> RollBackAsync(
        string module, string? from, bool isGranted, DataPolicy policy, string? request, ClientWatch client,
        CancellationToken cancellationToken)
    {
        var atArrival = (from is null ? null : PackageRecords.Installations.Find(env.Backend.Store, module).Value)
            ?? (await store.ReadAsync(client.Token)).Find(module) ?? throw PackageInstaller.NotInstalled(module);
        if (from is null)
        {
            throw RefuseWithoutVersion(module, atArrival, isGranted, policy);
        }

        if (PackageVersion.AreSame(from, atArrival.Current.Version) && atArrival.Previous is { } expected)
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

            if (!PackageVersion.AreSame(from, old.Current.Version) || old.Previous is not { } previous)
            {
                return await RepeatAsync(module, old, from, policy, cancellationToken);
            }

            var (plugin, review, options) = await CheckAsync(records, module, old, isGranted, policy, client.Token);
            client.ThrowIfGone();
            var wanted = new Installation(Installation.CurrentFormat, previous, RolledBack: true)
            {
                RolledBackFrom = old.Current.Version,
                Requests = records.RequestsAfter(module, request),
            };
            change = new PackageChange(plugin, wanted, policy, Allowed(options, isGranted));
            var result = await committer.ChangeAsync(change, old, cancellationToken);
            replies.RequireInstalled(result);
            outcome = new PackageOutcome($"{module} was rolled back from {old.Current.Version} to {previous.Version}", review.Difference)
            {
                Note = PackageOutcome.Lines(result.Data.Describe(policy), DescribeOptions(old, options, isGranted, "have")),
            };
        }

        return await replies.ConcludeAsync(outcome, change.Code, isEnabled: false, client, cancellationToken);
    }

    /// <summary>The dry run. It fails if the rollback would be refused.</summary>
    public async Task<PackageOutcome> PreviewAsync(
        string module, string? from, bool isGranted, DataPolicy policy, CancellationToken cancellationToken)
    {
        using var locked = await locks.LockAsync(module, cancellationToken);
        await planner.RequireWholeDataAsync(module, cancellationToken);
        var records = await store.ReadAsync(cancellationToken);
        var old = records.Find(module) ?? throw PackageInstaller.NotInstalled(module);
        if (from is null)
        {
            throw RefuseWithoutVersion(module, old, isGranted, policy);
        }

        if (!PackageVersion.AreSame(from, old.Current.Version) || old.Previous is not { } previous)
        {
            // With --force, a repeated command would finish an interrupted change.
            return await RepeatAsync(module, old, from, policy with { IsForced = false }, cancellationToken);
        }

        var (plugin, review, options) = await CheckAsync(records, module, old, isGranted, policy, cancellationToken);
        var data = await planner.DecideAsync(plugin, policy, cancellationToken);
        var summary = $"Dry run: {module} would be rolled back from {old.Current.Version} to {previous.Version}";
        return new PackageOutcome(summary, review.Difference)
        {
            Note = PackageOutcome.Lines(data.Describe(policy), DescribeOptions(old, options, isGranted, "would have")),
        };
    }

    private static string DescribeOptions(Installation old, Dictionary<string, string?> options, bool isGranted, string verb) =>
        PackageOutcome.Lines(
            Describe($"these options {verb} their previous values again", Allowed(options, isGranted).Keys),
            Describe(
                "these options were changed after the upgrade, and keep their values",
                old.PreviousOptions?.Keys.Except(options.Keys).ToList()));

    private static string Describe(string what, IReadOnlyCollection<string>? options) =>
        options is { Count: > 0 } ? $"note: {what}: {string.Join(", ", options.Order(StringComparer.Ordinal))}" : "";

    /// <summary>The earlier value of the option <c>sandbox</c> may give more access.</summary>
    private static Dictionary<string, string?> Allowed(Dictionary<string, string?> options, bool isGranted) =>
        options.Where(option => isGranted || option.Key != OperatorSandbox.OptionName).ToDictionary();

    private static string HowToGoBack(string module, Installation installed, string flags = "") =>
        $"to go back to {installed.Previous!.Version}, "
            + $"run 'ceph module rollback {module}{flags} --from {ShellWords.Quote(installed.Current.Version)}'";

    private static CommandException NoPreviousVersion(string module, Installation installed) =>
        new(Errno.NotFound, $"cannot roll back: the cluster keeps no version before {module} {installed.Current.Version}");

    /// <summary>The sender may mean an upgrade that no manager has seen. Undoing the previous one would delete the good version.</summary>
    private static CommandException RefuseWithoutVersion(string module, Installation installed, bool isGranted, DataPolicy policy)
    {
        var flags = (isGranted ? " --grant" : "") + (policy.IsForced ? " --force" : "") + (policy.Restores ? " --restore-data" : "")
            + (policy.SkipsCopy ? " --no-data-copy" : "");
        return installed.Previous is null ? NoPreviousVersion(module, installed) : new CommandException(
            Errno.Invalid,
            $"nothing was changed, because a rollback needs --from with the version to undo; {HowToGoBack(module, installed, flags)}");
    }

    /// <summary>Makes all checks of a rollback, and returns the previous code with the options that it would get.</summary>
    /// <exception cref="CommandException">The rollback is refused.</exception>
    private async Task<(Plugin Code, PackageReview Review, Dictionary<string, string?> Options)> CheckAsync(
        PackageRecords records, string module, Installation old, bool isGranted, DataPolicy policy, CancellationToken cancellationToken)
    {
        var previous = old.Previous!;
        await cache.EnsureAsync(module, previous, store, cancellationToken);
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
        var options = await planner.ReadRollbackOptionsAsync(module, old, cancellationToken);
        await trial.TestLoadAsync(plugin, policy, Allowed(options, isGranted), cancellationToken);
        return (plugin, review, await planner.ReadRollbackOptionsAsync(module, old, cancellationToken)); // That load can take long.
    }

    /// <summary>Replies to a command that finds nothing to undo. It succeeds if that version was undone already.</summary>
    private async Task<PackageOutcome> RepeatAsync(
        string module, Installation installed, string from, DataPolicy policy, CancellationToken cancellationToken)
    {
        var version = installed.Current.Version;
        if (PackageVersion.AreSame(from, version) && installed.Previous is null)
        {
            throw NoPreviousVersion(module, installed);
        }

        if (!(installed.RolledBackFrom is { } rolledBack && PackageVersion.AreSame(from, rolledBack)))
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
            : env.Options.Hints.Adapt($"nothing was changed; {HowToGoBack(module, installed)}");
        return new PackageOutcome($"{module} was already rolled back to {version}; {rest}")
        {
            Note = policy.Restores ? DataPlan.NothingRestored : "",
        };
    }
}
