using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Administration;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.Modules.Features.Calls;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Features.Documents;
using MgrPlatform.Modules.Features.Jobs;
using MgrPlatform.Modules.Features.Metrics;
using MgrPlatform.Modules.Features.Placement;
using MgrPlatform.Modules.Features.Profiling;
using MgrPlatform.Modules.Features.Reports;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.Modules.Features.Supervision;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Sharing;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Secrets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Hosting;

/// <summary>The services of the module host. They are registered with factories, which need no reflection under NativeAOT.</summary>
public static class HostServices
{
    /// <summary>
    /// Each scope has one <see cref="ModuleHost"/>. The caller registers <see cref="ModuleHostOptions"/>, <see cref="IModuleBackend"/>,
    /// <see cref="TimeProvider"/> and <see cref="ILoggerFactory"/>, and can replace a feature's options afterwards.
    /// </summary>
    public static IServiceCollection AddModuleHost(this IServiceCollection services) =>
        services.AddCore().AddCalls().AddActions().AddSchedules().AddJobs()
            .AddMetricsAndRoutes().AddPackages().AddSupervision().AddAdministration();

    private static IServiceCollection AddCore(this IServiceCollection services) => services
        .AddScoped(static s => new RunFolder(StateFolder.Prepare(s.Get<ModuleHostOptions>().StateDirectory)))
        .AddScoped(static s => new DocumentFiles(
            PrivateFolder.Ensure(Path.Combine(s.Get<RunFolder>().FullName, "documents")), s.Get<RunFolder>().OnDisk,
            s.Get<TimeProvider>()))
        .AddScoped<Func<RunnerStart, IRuntime>>(static s => s.Get<ModuleRuntimes>().For)
        .AddScoped(static s => new HostEnvironment(
            s.Get<ModuleHostOptions>(), s.Get<IModuleBackend>(), s.Get<TimeProvider>(), s.Get<ILoggerFactory>()))
        .AddScoped(static s => new FeatureRegistry(new CallGuard(s.Get<ActionGate>(), s.Get<ModuleModes>())))
        .AddScoped(static s => new HostSignals(s.Get<TimeProvider>()))
        .AddScoped(static _ => new ModuleDirectory())
        .AddScoped(static s => new ModuleCommandTable(s.Get<TimeProvider>(), s.Get<HostEnvironment>().Logger))
        .AddScoped(static _ => new CallerSessions())
        .AddScoped(static s => new ModuleSecrets(s.Get<IModuleBackend>()))
        .AddScoped(static s => new DocumentLinks(s.Get<DocumentFiles>().Folder, s.Get<RunFolder>().OnDisk, s.Get<TimeProvider>()))
        .AddScoped(static s => new SandboxPlanner(s.Get<HostEnvironment>(), s.Get<ModuleSecrets>().GetOptions, s.Get<DocumentLinks>()))
        .AddScoped(static s => new SharedGroup(s.Get<HostEnvironment>(), s.Get<RunFolder>().FullName))
        .AddScoped(static _ => new BuildInputs())
        .AddScoped(static s => new ModuleRuntimes(
            s.Get<HostEnvironment>(), s.Get<RunFolder>(), s.Get<SharedGroup>(), s.Get<BuildInputs>()))
        .AddScoped(static s => new RunLauncher(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<Func<RunnerStart, IRuntime>>()))
        .AddScoped(static s => new LogRouter(s.Get<HostEnvironment>()))
        .AddScoped(static s => new AgentFactory(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleCommandTable>(), s.Get<CallerSessions>(),
            s.Get<ModuleSecrets>(), s.Get<SandboxPlanner>(), s.Get<RunLauncher>(), s.Get<LogRouter>(), s.Get<ModuleClients>(),
            s.Get<ModuleDirectory>(), s.Get<PendingChanges>(), s.Get<PurgedFolders>()))
        .AddFeature(static s => new PurgedFolders(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddScoped(static s => new PendingChanges(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleDirectory>(), s.Get<HostSignals>(), s.Get<StoreWriter>()))
        .AddScoped(static s => new StoreWriter(s.Get<HostEnvironment>()))
        .AddFeature(static s => new TransactionFollower(s.Get<HostEnvironment>(), s.Get<ModuleRegistry>(), s.Get<StoreWriter>()))
        .AddFeature(static s => new ChangeFollower(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleRegistry>(), s.Get<PendingChanges>()))
        .AddFeature(static s => new ModuleClients(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddFeature(static s => new WarmRefresh(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddFeature(static s => new ManifestRecorder(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<HostSignals>()))
        .AddScoped(static s => new ModuleRegistry(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>(),
            s.Get<AgentFactory>(), s.Get<HostSignals>(), s.Get<BuildInputs>()))
        .AddScoped(static s => new EventForwarder(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleDirectory>(), s.Get<ModuleSecrets>(), s.Get<HostSignals>()))
        .AddScoped(static s => new CommandRouter(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>(),
            s.Get<HostSignals>()))
        .AddScoped(static s => new ModuleHost(
            s.Get<HostEnvironment>(), s.GetServices<Action<FeatureRegistry>>(), s.Get<FeatureRegistry>(), s.Get<ModuleDirectory>(),
            s.Get<ModuleRegistry>(), s.Get<ModuleCommandTable>(), s.Get<CommandRouter>(), s.Get<EventForwarder>(),
            s.Get<HostSignals>(), s.Get<RunFolder>(), s.Get<ModuleClients>()));

    private static IServiceCollection AddCalls(this IServiceCollection services) => services
        .AddScoped(static s => new StateAccess(s.Get<ModuleDirectory>(), s.Get<FeatureRegistry>()))
        .AddScoped(static s => new RunReports(s.Get<IModuleBackend>()))
        .AddFeature(static s => new HealthKeeper(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<HostSignals>(), ScheduleDeclaration.IsIn))
        .AddFeature(static s => new FirstNotifier(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddFeature(static s => new ReportCalls(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<RunReports>(), s.Get<HealthKeeper>()))
        .AddFeature(static s => new ReadCalls(s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<DocumentFiles>()))
        .AddFeature(static s => new PerfQueryCalls(s.Get<HostEnvironment>(), s.Get<RunReports>()))
        .AddFeature(static s => new PlacementCalls(s.Get<HostEnvironment>()))
        .AddFeature(static s => new SettingCalls(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleSecrets>()))
        .AddScoped(static s => new TransactionLocks(s.Get<TimeProvider>()))
        .AddScoped(static s => new TransactionWaits(s.Get<TransactionLocks>(), s.Get<TimeProvider>()))
        .AddFeature(static s => new StoreCalls(
            s.Get<HostEnvironment>(), s.Get<StoreWriter>(), s.Get<TransactionLocks>(), s.Get<TransactionWaits>()))
        .AddFeature(static s => new ChangeCalls(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>(), s.Get<CommandRouter>(),
            s.Get<CallerSessions>(), s.Get<ActionGate>(), s.Get<ActionTriggers>(), s.Get<ModuleRegistry>(), s.Get<TransactionWaits>()))
        .AddScoped(static s => new ModuleKeys(s.Get<HostEnvironment>(), s.Get<RunFolder>()))
        .AddFeature(static s => new RadosCalls(
            s.Get<HostEnvironment>(), s.Get<ModuleClients>(), s.Get<ModuleModes>(), s.Get<ModuleKeys>(), s.Get<RunFolder>()))
        .AddFeature(static s => new ListenCalls(s.Get<ModuleDirectory>()))
        .AddFeature(static _ => new TemplateCall());

    private static IServiceCollection AddActions(this IServiceCollection services) => services
        .AddScoped(static s => new ModuleModes(
            s.Get<IModuleBackend>(), s.Get<ModuleClients>(), s.Get<ModuleHostOptions>(), s.Get<TimeProvider>()))
        .AddScoped(static s => new ActionLog(s.Get<IModuleBackend>(), s.Get<TimeProvider>(), s.Get<HostEnvironment>().Logger))
        .AddScoped(static s => new ActionTriggers(s.Get<CallerSessions>(), s.Get<ModuleCommandTable>()))
        .AddScoped(static s => new ActionGate(s.Get<HostEnvironment>(), s.Get<ModuleModes>(), s.Get<ActionLog>(), s.Get<ActionTriggers>()))
        .AddFeature(static s => new ActionCommands(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleModes>(), s.Get<ActionLog>()));

    private static IServiceCollection AddSchedules(this IServiceCollection services) => services
        .AddSingleton(new WorkOptions())
        .AddFeature(static s => new Scheduler(
            s.Get<HostEnvironment>(), s.Get<WorkOptions>(), s.Get<ModuleDirectory>(), s.Get<ActionTriggers>(), s.Get<HealthKeeper>(),
            s.Get<HostSignals>()))
        .AddFeature(static s => new ScheduleCommands(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<Scheduler>(), s.Get<ActionCommands>()));

    private static IServiceCollection AddJobs(this IServiceCollection services) => services
        .AddScoped(static s => new JobCaller(
            s.Get<HostEnvironment>(), s.Get<WorkOptions>(), s.Get<ModuleDirectory>(), s.Get<ActionTriggers>(), s.Get<ModuleModes>(),
            s.Get<ActionLog>()))
        .AddFeature(static s => new JobDriver(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleRegistry>(), s.Get<JobCaller>(), s.Get<ActionLog>(),
            s.Get<ModuleModes>(), s.Get<HostSignals>()))
        .AddFeature(static s => new JobCalls(s.Get<JobDriver>(), s.Get<ActionLog>(), s.Get<ActionTriggers>(), s.Get<ModuleModes>()))
        .AddFeature(static s => new JobCommands(s.Get<ModuleDirectory>(), s.Get<JobDriver>(), s.Get<ActionLog>(), s.Get<ModuleModes>()))
        .AddFeature(static s => new JobReports(
            s.Get<IModuleBackend>(), s.Get<ModuleDirectory>(), s.Get<ModuleModes>(), s.Get<JobDriver>(), s.Get<ModuleMetrics>()))
        .AddFeature(static s => new CephProgressFeed(s.Get<ModuleDirectory>(), s.Get<JobDriver>(), s.Get<HostSignals>()));

    private static IServiceCollection AddMetricsAndRoutes(this IServiceCollection services) => services
        .AddFeature(static s => new ModuleMetrics(s.Get<ModuleDirectory>()))
        .AddScoped(static s => new RouteLocator(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<RunReports>()))
        .AddFeature(static s => new RouteDescriptions(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddFeature(static s => new RouteCalls(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ActionTriggers>(), s.Get<ActionGate>(), s.Get<TransactionWaits>()));

    private static IServiceCollection AddPackages(this IServiceCollection services) => services
        .AddSingleton(new PackageOptions())
        .AddScoped(static s => new PackageStore(s.Get<IModuleBackend>(), s.Get<TimeProvider>()))
        .AddScoped(static s => new PackageCache(s.Get<ModuleHostOptions>()))
        .AddScoped<IPackageFiles>(static s => s.Get<PackageCache>())
        .AddScoped(static s => new InstalledPackages(s.Get<HostEnvironment>(), s.Get<PackageCache>(), s.Get<PackageReviewer>()))
        .AddScoped(static s => new PackageTrust(s.Get<PackageOptions>(), s.Get<PackageCache>()))
        .AddScoped(static s => new PackageReviewer(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<SandboxPlanner>(), s.Get<PackageCache>(), s.Get<PackageTrust>()))
        .AddScoped(static s => new InstalledCode(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<PackageStore>(), s.Get<PackageCache>()))
        .AddScoped(static s => new PackageTrial(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>(), s.Get<AgentFactory>(), s.Get<PackageCache>(),
            s.Get<ChangePlanner>(), s.Get<PackageReplies>()))
        .AddScoped(static s => new PackageCommitter(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleRegistry>(), s.Get<ModuleModes>(), s.Get<PackageStore>(),
            s.Get<PackageMirror>(), s.Get<ChangePlanner>(), s.Get<PackageLocks>(), s.Get<PackageTrust>()))
        .AddScoped(static s => new PackageReplies(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>(), s.Get<ModuleModes>(), s.Get<PackageCache>(),
            s.Get<ChangePlanner>(), s.Get<ModuleArrival>(), s.Get<PackageOptions>(), s.Get<VersionWatch>(), s.Get<RouteLocator>()))
        .AddScoped(static _ => new PackageLocks())
        .AddScoped(static s => new ChangePlanner(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<PackageStore>(), s.Get<PendingChanges>()))
        .AddScoped(static s => new PackageRollback(
            s.Get<HostEnvironment>(), s.Get<PackageLocks>(), s.Get<PackageStore>(), s.Get<PackageCache>(), s.Get<InstalledCode>(),
            s.Get<PackageReviewer>(), s.Get<PackageTrust>(), s.Get<PackageTrial>(), s.Get<ChangePlanner>(), s.Get<PackageCommitter>(),
            s.Get<PackageReplies>()))
        .AddScoped(static s => new StoreTransfer(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<PackageStore>(), s.Get<InstalledCode>(), s.Get<PackageReplies>(),
            s.Get<ChangePlanner>(), s.Get<PackageLocks>()))
        .AddFeature(static s => new ModuleArrival(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>()))
        .AddScoped(static s => new PackageInstaller(
            s.Get<HostEnvironment>(), s.Get<ModuleModes>(), s.Get<PackageStore>(), s.Get<PackageCache>(), s.Get<PackageMirror>(),
            s.Get<InstalledCode>(), s.Get<PackageReviewer>(), s.Get<PackageTrial>(), s.Get<PackageCommitter>(), s.Get<PackageReplies>(),
            s.Get<UpgradeWatch>(), s.Get<ChangePlanner>(), s.Get<ModuleSecrets>(), s.Get<PackageLocks>(), s.Get<PackageTrust>()))
        .AddFeature(static s => new RequiredModules(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleRegistry>()))
        .AddFeature(static s => new PackageMirror(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<PackageStore>(), s.Get<IPackageFiles>(), s.Get<HostSignals>()))
        .AddFeature(static s => new UpgradeWatch(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleDirectory>(), s.Get<ModuleRegistry>(), s.Get<PackageStore>(),
            s.Get<PackageCache>(), s.Get<PackageMirror>(), s.Get<PackageCommitter>(), s.Get<PackageReplies>(), s.Get<ChangePlanner>(),
            s.Get<PackageLocks>(), s.Get<HostSignals>().Stopping))
        .AddFeature(static s => new VersionWatch(
            s.Get<HostEnvironment>(), s.Get<PackageOptions>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>(),
            s.Get<PackageMirror>(), s.Get<HostSignals>().Stopping))
        .AddFeature(static s => new StandbyYield(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleRegistry>(), s.Get<PackageMirror>(), s.Get<VersionWatch>(),
            s.Get<HostSignals>().Stopping))
        .AddFeature(static s => new PackageCommands(
            s.Get<HostEnvironment>(), s.Get<PackageOptions>(), s.Get<ModuleDirectory>(), s.Get<PackageStore>(), s.Get<PackageMirror>(),
            s.Get<PackageInstaller>(), s.Get<PackageRollback>(), s.Get<StoreTransfer>(), s.Get<PackageLocks>()));

    private static IServiceCollection AddSupervision(this IServiceCollection services) => services
        .AddFeature(static s => new SandboxWatch(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleSecrets>(), s.Get<DocumentLinks>()))
        .AddFeature(static s => new CrashReports(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>(), s.Get<CommandRouter>(), s.Get<HostSignals>()))
        .AddSingleton(ContainerMemory.Own)
        .AddScoped(static s => new TotalMemoryWatch(s.Get<HostEnvironment>(), s.Get<ContainerMemory>(), s.Get<SharedGroup>()))
        .AddFeature(static s => new ModuleWatchdog(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<TotalMemoryWatch>(), s.Get<HostSignals>(), s.Get<RunReports>()))
        .AddFeature(static s => new HungCommandWatch(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddFeature(static s => new ModuleChecks(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleRuntimes>(), s.Get<SharedGroup>()));

    private static IServiceCollection AddAdministration(this IServiceCollection services) => services
        .AddFeature(static s => new ModuleCommands(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleDirectory>(), s.Get<ModuleRegistry>(),
            s.Get<ModuleCommandTable>(), s.Get<SandboxPlanner>(), s.Get<ModuleModes>(), s.Get<InstalledPackages>(), s.Get<RouteLocator>()))
        .AddFeature(static s => new CommandExplainer(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleCommandTable>()))
        .AddFeature(static s => new AttachCommands(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddFeature(static s => new ProfileCommand(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ContainerMemory>()))
        .AddScoped(static s => new EarlyInspection(s.Get<ModuleCommandTable>(), s.Get<HostSignals>()))
        .AddFeature(static s => new SecretCommands(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleSecrets>(), s.Get<EarlyInspection>()))
        .AddFeature(static s => new StoredSettings(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<ModuleSecrets>(), s.Get<EarlyInspection>()))
        .AddFeature(static s => new OptionReview(s.Get<HostEnvironment>(), s.Get<ModuleDirectory>()))
        .AddFeature(static s => new ModulePurge(
            s.Get<HostEnvironment>(), s.Get<FeatureRegistry>(), s.Get<ModuleRegistry>(), s.Get<ActionLog>(), s.Get<PackageLocks>(),
            s.Get<ChangePlanner>(), s.Get<PendingChanges>(), s.Get<PurgedFolders>()))
        .AddFeature(static s => new FeaturesDocument(
            s.Get<HostEnvironment>(), s.Get<ModuleDirectory>(), s.Get<HealthKeeper>(), s.Get<ModuleModes>()));

    // The host gets a delegate, because the scope would dispose a feature twice if it were registered under two types.
    private static IServiceCollection AddFeature<T>(this IServiceCollection services, Func<IServiceProvider, T> create)
        where T : class, IHostFeature =>
        services.AddScoped(create).AddScoped<Action<FeatureRegistry>>(static s => s.Get<T>().Register);

    private static T Get<T>(this IServiceProvider services)
        where T : notnull => services.GetRequiredService<T>();
}
