using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Turns the result of a commit, and the module's state afterwards, into the reply of a package command.</summary>
internal sealed class PackageReplies(
    HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands, ModuleModes modes, PackageCache cache,
    ChangePlanner planner, ModuleArrival arrival, PackageOptions options, VersionWatch versions, RouteLocator routes)
{
    private static readonly TimeSpan ArrivalTimeout = TimeSpan.FromSeconds(30);

    public CommandException NotLoaded(Plugin code, string effect, string problem) => new(
        Errno.Invalid, $"{code.Name} {code.Version} does not load on mgr.{env.Backend.Identity.ManagerId}, so {effect}: {problem}");

    /// <exception cref="CommandException">The change was refused or reverted.</exception>
    public void RequireInstalled(CommitResult result)
    {
        if (result.IsRejected)
        {
            throw result.Data.Refusal ?? NotLoaded(result.Data.Code, "the previous version was restored and reloaded", result.LoadProblem!);
        }
    }

    /// <summary>A removal has no <c>--restore-data</c>, so the message explains how to import the copy.</summary>
    public CommandException RefuseRemoval(DataPlan data)
    {
        var refusal = data.Refusal!;
        if (data.RestorableCopy is not { } copy)
        {
            return refusal;
        }

        var export = $"ceph module export {data.Code.Name} --copy {data.Data.NumberOf(copy)}";
        return new CommandException(refusal.Errno, refusal.Message + env.Options.Hints.Adapt(
            $". To run it on its own data ({copy.Describe()}), save that with '{export} -o FILE', disable the module, "
                + "remove it with --force, import the file, and enable it"));
    }

    /// <summary>Waits for an enabled module to work, and returns the end of a message about it.</summary>
    /// <param name="isCaller">The module itself has sent the command, so its next run cannot start before the reply.</param>
    /// <returns>That text, and whether the module was seen to fail.</returns>
    public async Task<(string Text, bool HasFailed)> DescribeStateAsync(
        string module, bool isEnabled, bool isCaller, CancellationToken cancellationToken)
    {
        var mode = modes.IsObserved(module) ? " in observe mode" : "";
        if (!isEnabled && !env.Backend.EnabledModules.Contains(module))
        {
            await planner.WaitAsync(module, static _ => true, cancellationToken);
            return (env.Options.Hints.Adapt($"; '{env.EnableCommand(module)}' starts it{mode}"), false);
        }

        if (isCaller)
        {
            return ($" and starts{mode} when this command has finished", false);
        }

        var readiness = await arrival.WaitAsync(module, options.ArrivalTime, ArrivalTimeout, isEnabled, cancellationToken);
        var agent = modules.Find(module);
        var isPartial = agent is not null && LoadResult.OfStart(agent, commands).HasRefusedCommands;
        var running = isPartial ? $"has started{mode}, but it has commands that cannot be called" : $"runs{mode}";
        var reason = agent?.Status().Reason is { Length: > 0 } known ? known : readiness.Explain(module);
        var hasFailed = readiness.HasFailed && (isEnabled || env.Backend.EnabledModules.Contains(module));
        var problem = hasFailed ? "has failed" : "is not running yet";
        var state = readiness.WorksAfter(options.ArrivalTime)
            ? $" and {running}{NoteOnJobsWithoutCode(module)}"
            : $"{mode} but {problem}{ModuleAgent.Because(reason)}; see 'ceph module logs {module}'";
        return (env.Options.Hints.Adapt(state), hasFailed);
    }

    /// <summary>Waits for the module to work, and adds its state to the reply.</summary>
    public async Task<PackageOutcome> ConcludeAsync(
        PackageOutcome outcome, Plugin plugin, bool isEnabled, ClientWatch client, CancellationToken cancellationToken)
    {
        var module = plugin.Name;
        var isCaller = client.Entity == $"mgr.{env.Backend.Identity.ManagerId}.{module}";
        var (state, hasFailed) = await DescribeStateAsync(module, isEnabled, isCaller, cancellationToken);
        if (DescribeSuccessor(plugin) is { } successor)
        {
            return outcome with { Summary = $"{outcome.Summary}, but another command has since {successor}" };
        }

        var sourceNote = modules.Find(module)?.Availability.SourceNote is { Length: > 0 } note ? $"note: {note}" : "";
        var migration = StoreVersionRecord.Records.Find(env.Backend.Store, module).Value?.MigratingFrom is not null
            && !env.Backend.EnabledModules.Contains(module)
            ? "warning: the migration of the stored data is unfinished, and runs again when the module is enabled"
            : "";
        var failure = hasFailed && outcome.ChangesCode ? $"{module} {plugin.Version} does not work, but it stays installed" : null;
        return outcome with
        {
            Summary = outcome.Summary + state,
            Warnings = [.. outcome.Warnings, .. versions.FindStandbyProblems(module)],
            Note = PackageOutcome.Lines(outcome.Note, migration, sourceNote, routes.NoteOn(module)),
            Failure = isCaller ? null : FindUnfinished(plugin) ?? failure,
        };
    }

    /// <summary>The wait for a module holds no lock, so its result can be about other code. Null if this package is installed.</summary>
    private string? DescribeSuccessor(Plugin plugin) => PackageRecords.Installations.Find(env.Backend.Store, plugin.Name) switch
    {
        _ when plugin.Folder != cache.FolderOf(Installation.ChecksumOf(plugin.Folder), plugin.Name) => null, // It is a plugin directory.
        { Exists: false } => "removed the package",
        { Value.Current: { } current } when cache.FolderOf(current.Sha256, plugin.Name) != plugin.Folder => $"changed to {current.Version}",
        _ => null,
    };

    private string? FindUnfinished(Plugin plugin)
    {
        if (PendingChange.Find(env.Backend.Store, plugin.Name) is { Data: not null })
        {
            return "the stored data has not been restored yet; the manager keeps trying, and 'ceph health detail' shows any obstacle";
        }

        var version = StoreVersionRecord.VersionOf(plugin);
        return StoreVersionRecord.FindMigration(env.Backend.Store, plugin) is not null && env.Backend.EnabledModules.Contains(plugin.Name)
            ? $"the migration of the stored data to version {version} has not finished; it runs again if the module restarts"
            : null;
    }

    /// <summary>A job can start after the trial load, and it never prevents an automatic rollback.</summary>
    private string NoteOnJobsWithoutCode(string module) =>
        modules.Find(module)?.Current is { } run && UnfinishedJobs.MissingFrom(run.Declarations, env.Backend, module) is [_, ..] missing
            ? $", but it has no code for {UnfinishedJobs.Describe(missing)}; see 'ceph module job ls {module}'"
            : "";
}
