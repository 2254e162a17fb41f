using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>Where the module host finds things, and how patient it is.</summary>
public sealed record ModuleHostOptions
{
    /// <summary>Folders of plugins, or plugin folders; of two with one name the first wins.</summary>
    public ImmutableArray<string> PluginPaths { get; init; } = [];

    /// <summary>A path that is itself a plugin folder is read as <see cref="PluginOrigin.WorkingCopy"/>.</summary>
    public bool HasWorkingCopies { get; init; }

    /// <summary>What must outlive a restart: the modules' private data, shadow copies of built plugins. Created 0700.</summary>
    public required string StateDirectory { get; init; }

    /// <summary>Holds <c>python</c>, <c>javascript</c> and <c>dotnet</c>: the runners for child processes.</summary>
    public required string SdkDirectory { get; init; }

    /// <summary>Where modules with <c>log_to_file</c> write; created when needed.</summary>
    public string? LogDirectory { get; init; }

    /// <summary>Interpreters, by name or path; a plugin's manifest may name its own.</summary>
    public string Python { get; init; } = "python3";

    public string Node { get; init; } = "node";

    public string DotNet { get; init; } = "dotnet";

    /// <summary>Python modules without an interpreter of their own are forked from one parent.</summary>
    public bool ForksPython { get; init; } = true;

    /// <summary>
    /// Modules with <c>"isolation": "host"</c> are loaded into this process. Otherwise, and always under NativeAOT, each runs in a child
    /// that has the freedoms of the manager's process.
    /// </summary>
    public bool LoadsInProcess { get; init; } = true;

    /// <summary>Limits sandboxes to what an older kernel has; 0 is a kernel without Landlock.</summary>
    public int? HighestLandlockAbi { get; init; } =
        int.TryParse(Environment.GetEnvironmentVariable("MGRP_LANDLOCK_ABI"), CultureInfo.InvariantCulture, out var abi) ? abi : null;

    /// <summary>How long a module in a shared process may keep running after it was aborted.</summary>
    public TimeSpan AbortTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The credentials for modules that use librados; null if they have no cluster.</summary>
    public RadosLogin? Rados { get; init; }

    /// <summary>
    /// Build .NET plugins that are given as source, on load and on change. For development; production loads what is built.
    /// </summary>
    public bool BuildSources { get; init; }

    /// <summary>A directory through which the test clusters of one test run share what they build, or null.</summary>
    public string? BuildCache { get; init; }

    /// <summary>
    /// An enabled module that is in no plugin path is logged once and is not an error. This is for clusters that have another manager's
    /// modules enabled.
    /// </summary>
    public bool SkipsMissing { get; init; }

    /// <summary>With <see cref="SkipsMissing"/>: the modules whose absence health still reports; null: none.</summary>
    public Func<string, bool>? IsMissed { get; init; }

    /// <summary>The others are Ceph's own. With this advice health names their absence too, in a check of its own.</summary>
    public string? CephModulesAdvice { get; init; }

    /// <summary>The missing modules that health leaves out.</summary>
    public ImmutableArray<string> Dispensable { get; init; } = [];

    /// <summary>
    /// Modules that are not enabled are loaded briefly, to report their options and commands. Not those in .NET, which may have to be built
    /// first.
    /// </summary>
    public bool DescribesDisabled { get; init; }

    /// <summary>
    /// For a cluster that exists to run one module. A bundled module is loaded only when it is enabled and the host is active. Until
    /// then, its declarations are those that the build has recorded.
    /// </summary>
    public bool DefersBundled { get; init; }

    /// <summary>Returns the paths outside a plugin's directory from which it may import. Null in production.</summary>
    public Func<Plugin, IEnumerable<string>>? FindLibraries { get; init; }

    /// <summary>The cluster's managers are separate from this host: they have their own modules, and never take over from it.</summary>
    public bool IsSidecar { get; init; }

    /// <summary>False for a host that exits after one command.</summary>
    public bool RunsSchedules { get; init; } = true;

    public CommandHints Hints { get; init; } = CommandHints.ForManager;

    /// <summary>A module is in observe mode until an operator sets it to act.</summary>
    public bool ObservesByDefault { get; init; }

    /// <summary>Returns the advice for a module whose command the cluster denied.</summary>
    /// <remarks>The second argument is the daemon's type if the command went to one daemon, as with <c>ceph tell</c>.</remarks>
    public Func<Plugin, string?, string>? AdviseOnDenial { get; init; }

    /// <summary>Look for changed plugin folders this often; zero: only on <c>module reload</c>.</summary>
    public TimeSpan ScanInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>For development: one saved file is loaded at once, without waiting a <see cref="ScanInterval"/> for others.</summary>
    public bool ReloadsOnSave { get; init; }

    /// <summary>The maximum number of modules that start concurrently.</summary>
    public int ParallelStarts { get; init; } = Math.Max(2, Environment.ProcessorCount);

    public RestartBudget Restarts { get; init; } = new();

    /// <summary>The largest store that is copied before a migration. Its export, with escapes, must stay below its own limit.</summary>
    public long MaxStoreCopyBytes { get; init; } = 128 << 20;

    public RpcLimits Connection { get; init; } = new();

    /// <summary>Documents larger than this go to children as a file.</summary>
    public int InlineDocumentBytes { get; init; } = 64 * 1024;

    /// <summary>How often a runner is asked whether it is alive, and how long it may be silent while no command keeps it busy.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>A run is killed when a command exceeds its deadline by this much, or by the deadline itself if that is longer.</summary>
    public TimeSpan StuckGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often memory and CPU use are sampled.</summary>
    public TimeSpan AccountInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Replaces <see cref="AccountInterval"/> while all modules are idle.</summary>
    public TimeSpan IdleInterval { get; init; } = AlignedTimers.IdlePeriod;

    /// <summary>A module that uses a full core for this long is reported in health.</summary>
    public TimeSpan BusyTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>A module that has not finished with one notification for this long is named in health.</summary>
    public TimeSpan NotificationTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The earliest time after which a command without a deadline is reported as hung.</summary>
    public TimeSpan HungTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Longest wait for commands in progress when a module is stopped. A reload waits until their deadline.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a reload lets the old run finish its uploads and downloads, while that still handles all calls.</summary>
    public TimeSpan StreamReloadTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A stream without progress is aborted after this time, or after the module's command deadline if that is longer.</summary>
    public TimeSpan StreamIdleTime { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Replaces the time at which modules' work is due, for the tests of a module. Timeouts do not follow it.</summary>
    public Func<DateTimeOffset>? WorkClock { get; init; }

    /// <summary>Measures stalls and the last wait of a stop. A test may advance the host's own clock during a step, or never.</summary>
    public TimeProvider StallClock { get; init; } = TimeProvider.System;

    /// <summary>Null in production.</summary>
    public OfflineMode? Offline { get; init; }

    /// <summary>Null in production.</summary>
    public ICommandInterceptor? Interceptor { get; init; }

    /// <summary>Null in production.</summary>
    public DebugOptions? Debug { get; init; }

    internal string PackageDirectory => Path.GetFullPath(Path.Combine(StateDirectory, StateFolder.Packages));

    internal string DataFolderOf(string module) => Path.Combine(StateDirectory, StateFolder.Data, module);

    internal string CacheFolderOf(string module) => Path.GetFullPath(Path.Combine(StateDirectory, StateFolder.Cache, module));
}
