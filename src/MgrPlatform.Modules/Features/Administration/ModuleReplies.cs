using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Contract.Replies;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Features.Metrics;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.Modules.Features.Supervision;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Runtimes.Sharing;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary><c>module ls</c> and <c>module info</c> for programs. plugin-sdk/types/replies.schema.json defines their members.</summary>
internal sealed class ModuleReplies(
    HostEnvironment env, SandboxPlanner sandboxes, ModuleModes modes, InstalledPackages packages, RouteLocator routes)
{
    private const string Unrestricted = "unrestricted: a plugin without a manifest, as in ceph-mgr";

    public static string NameOf(ModuleState state) => state.ToString().ToLowerInvariant();

    public ModuleStatusData Describe(ModuleStatus status) => new()
    {
        Name = status.Name,
        Version = status.Version,
        Language = status.Kind,
        Engine = status.Engine,
        Group = status.IsShared ? SharedGroup.Name : null,
        Folder = status.Folder,
        Source = status.Availability.Source.IsPackage ? "package" : "directory",
        Hides = [.. status.Availability.Source.Hidden.Select(static hidden => hidden.Path)],
        SourceNote = status.Availability.SourceNote,
        Unrestricted = status.IsCephPlugin,
        State = NameOf(status.State),
        Condition = status.Availability.KindName,
        Explanation = status.Availability.Explanation,
        Enabled = env.Backend.EnabledModules.Contains(status.Name),
        Mode = modes.NameOf(status.Name),
        Reason = status.Reason,
        ReloadProblem = status.ReloadProblem,
        BlockedBy = status.BlockedBy,
        Since = Format(status.Since),
        Pid = status.ProcessId,
        CpuPercent = Math.Round(status.CpuPercent, 1),
        CpuSeconds = Math.Round(status.CpuTime.TotalSeconds, 2),
        RssBytes = status.ResidentBytes,
        PssBytes = status.ProportionalBytes,
        DataBytes = status.DataBytes,
        StoreKeys = env.Backend.Store.CountBelow(StoreKey.PrefixOf(status.Name)),
        Calls = status.Calls,
        Failures = status.Failures,
        Timeouts = status.Timeouts,
        Denied = status.Denied,
        LastDenial = status.LastDenial,
        LatencyP50Ms = Math.Round(status.MedianLatency.TotalMilliseconds, 3),
        LatencyP99Ms = Math.Round(status.P99Latency.TotalMilliseconds, 3),
        QueueLength = status.QueueLength,
        Restarts = status.Restarts,
        Runs = status.Runs,
        LastError = status.LastError,
        LastErrorTime = status.LastError.Length > 0 ? Format(status.LastErrorTime) : "",
        LogLinesDropped = status.LogLinesDropped,
        NotificationsDropped = status.NotificationsDropped,
    };

    public ModuleInfoData Info(ModuleAgent agent)
    {
        var (status, plugin, declarations) = (agent.Status(), agent.Plugin, agent.Declarations);
        var data = StoreVersionRecord.Records.Find(env.Backend.Store, agent.Name);
        var readiness = Readiness.Of(env, agent.Name, agent);
        var works = readiness.WorksAfter(env.Options.Restarts.ProvenAfter);
        var (url, problem) = routes.Find(agent.Name);

        // An invalid manifest has no settings to show, and must not get those of a module without one.
        var configured = plugin is { Manifest: null, Problem: not null } ? agent.Loaded?.Plugin : plugin;
        return new ModuleInfoData
        {
            ModuleStatus = Describe(status),
            Package = packages.ToData(agent.Name),
            StoreVersion = data.Exists ? data.Value?.Version : 1,
            StoreMigratingFrom = data.Value?.MigratingFrom,
            StoreCopies = [.. StoreCopyRecord.Of(env.Backend.Store, agent.Name).InNumberOrder().Select(Describe)],
            Works = works,
            NotWorking = works ? "" : readiness.Explain(agent.Name),
            Description = plugin is null ? null : plugin.Manifest?.Description ?? "",
            Bundled = plugin?.IsBundled,
            Capabilities = Describe(configured?.Capabilities),
            Sandbox = configured is null ? null : new SandboxStatus(agent, configured, sandboxes).ToData(),
            Limits = configured is null ? null : Describe(configured.Limits, agent.LimitsOf(configured, declarations)),
            Commands = [.. status.Commands.Select(Describe)],
            Options = [.. status.Options.Select(static option => option.Name)],
            Schedules = NamesIn(ScheduleDeclaration.Section),
            Jobs = NamesIn(JobDeclaration.Section),
            Metrics = NamesIn(MetricDeclaration.Section),
            Routes = NamesIn(RouteDeclaration.Section),
            RoutesUrl = url,
            RoutesProblem = problem ?? "",
            NotifyTypes = status.NotifyTypes,
        };

        string[] NamesIn(DeclarationSection section) => [.. declarations.In(section).Select(static item => item.Name)];
    }

    private static string Format(DateTimeOffset time) => time.ToString("O", CultureInfo.InvariantCulture);

    private static ModuleStoreCopyData Describe(StoreCopy copy) =>
        new() { StoreVersion = copy.StoreVersion, Keys = copy.Keys, Time = Format(copy.Time), Reason = copy.Reason };

    private static RecordOrText<ModuleCapabilitiesData>? Describe(PluginCapabilities? capabilities) => capabilities switch
    {
        null => default(RecordOrText<ModuleCapabilitiesData>?),
        { IsUnrestricted: true } => Unrestricted,
        _ => new ModuleCapabilitiesData
        {
            Documents = capabilities.Documents,
            Commands = capabilities.Commands,
            Store = capabilities.Store,
            Remote = capabilities.Remote,
            Options = capabilities.Options,
            Health = capabilities.Health,
            Progress = capabilities.Progress,
            ClusterLog = capabilities.ClusterLog,
            Rados = capabilities.Rados,
            RadosWrite = capabilities.RadosWrite,
            CallRoutes = capabilities.CallRoutes,
        },
    };

    private static ModuleLimitsData Describe(PluginLimits declared, PluginLimits effective) => new()
    {
        MemoryMib = effective.MemoryMib,
        Processes = effective.Processes == PluginLimits.Unlimited ? null : effective.Processes,
        DataMib = effective.DataMib == PluginLimits.Unlimited ? null : effective.DataMib,
        CommandDeadlineS = effective.HasDeadline ? effective.CommandDeadline.TotalSeconds : null,
        QueueLength = declared.QueueLength,
        Concurrency = declared.Concurrency,
        StartTimeoutS = declared.StartTimeout.TotalSeconds,
        ShutdownTimeoutS = declared.ShutdownTimeout.TotalSeconds,
        MetricSeries = declared.MetricSeries,
    };

    private static ModuleCommandData Describe(CommandDeclaration command) => new()
    {
        Cmd = command.Signature,
        Desc = command.Description,
        Perm = command.Permission,
        ArgHelp = command.ArgumentHelp.ToDictionary(
            static help => help.Name, static help => new ModuleArgumentHelpData { Desc = help.Description, Example = help.Example }),
    };
}
