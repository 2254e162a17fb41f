using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>
/// The one definition of "works": the wanted code, with the wanted options and data, has been serving for some time. The state
/// <c>running</c> says less. It begins before <c>serve</c>, and lasts through a migration or a failed reload.
/// </summary>
/// <param name="ServingFor">Null unless the installed version serves with its options and data.</param>
/// <param name="Problem">Why it does not work, apart from that time. A complete sentence, or null.</param>
internal sealed record Readiness(TimeSpan? ServingFor, string? Problem)
{
    /// <summary>The last attempt has failed, and no other one is in progress.</summary>
    public bool HasFailed { get; init; }

    /// <summary>Its data is being converted or replaced, which may take long and has its own timeout.</summary>
    public bool IsChangingData { get; init; }

    /// <summary>Its only problem is a stored value, which waiting does not correct.</summary>
    public bool HasInvalidOption { get; init; }

    public static Readiness Of(HostEnvironment env, string module, ModuleAgent? agent)
    {
        if (agent is null)
        {
            return new Readiness(null, $"this manager does not have module '{module}'");
        }

        var (snapshot, run, store) = (agent.Snapshot, agent.Current, env.Backend.Store);
        var change = PendingChange.Find(store, module);
        var installed = PackageRecords.Installations.Find(store, module).Value?.Current;
        var isInstalled = run is null || installed is null || installed.Sha256 == Installation.ChecksumOf(run.Plugin.Folder);
        var isServing = run is not null && run.Number == snapshot.CurrentRun && isInstalled && change is null;
        var servingFor = isServing ? env.Clock() - snapshot.ServingSince : null;
        var availability = agent.AvailabilityAt(snapshot);
        var problem = availability.Explanation switch
        {
            // The usual explanation advises trying again, but a wait ends with this failure, and so does 'module check'.
            _ when availability.Kind == AvailabilityKind.Restarting =>
                agent.ForOperator($"module '{module}' has failed{ModuleAgent.Because(snapshot.Reason)}"),
            { Length: > 0 } explanation => explanation,
            _ when !env.Backend.EnabledModules.Contains(module) => $"module '{module}' is being disabled",
            _ when !isInstalled => $"module '{module}' still runs version {run!.Plugin.Version} instead of {installed!.Version}",
            _ when change is not null => $"module '{module}' has not got its new {(change.Data is null ? "options" : "data")} yet",
            _ when agent.NotifiedRun?.Hung is { } hung => agent.AdaptHints($"module '{module}' {hung.Describe(module)}"),
            _ when snapshot.IsLoading => $"module '{module}' is being reloaded",
            _ when servingFor is null => $"module '{module}' has loaded, and starts when its previous run has exited",
            _ when snapshot.IsDoubted => $"module '{module}' was restarted after a failure, and has not served for long enough yet",
            _ => null,
        };
        var isDown = snapshot.State is ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported;
        var invalid = problem is null ? agent.DescribeInvalidOptions().FirstOrDefault() : null;
        return new Readiness(servingFor, invalid is null ? problem : agent.AdaptHints($"module '{module}' {invalid}"))
        {
            HasInvalidOption = invalid is not null,
            HasFailed = !snapshot.IsLoading && (isDown || snapshot.ReloadProblem.Length > 0),
            IsChangingData = run?.Phase == RunPhase.Migrating || (change?.Data is not null && snapshot.BlockedBy is null),
        };
    }

    public bool WorksAfter(TimeSpan duration) => Problem is null && ServingFor >= duration;

    /// <summary>For a module that does not work.</summary>
    public string Explain(string module) => Problem ?? $"module '{module}' has been serving for only {ServingFor?.TotalSeconds:0.#} s";
}
