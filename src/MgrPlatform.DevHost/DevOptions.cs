using System.Collections.Immutable;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevHost;

/// <summary>What a cluster in this process consists of.</summary>
/// <param name="Directory">Absolute.</param>
/// <param name="Monitors">Null for the existing number, or one in a new cluster.</param>
/// <param name="Osds">Null for the existing number, or three in a new cluster.</param>
/// <param name="PluginPaths">The paths from the command line. The bundled modules are searched after them.</param>
public sealed record DevOptions(
    string Directory,
    int? Monitors,
    int Managers,
    int? Osds,
    ImmutableArray<string> PluginPaths,
    string Python,
    string Node,
    LogLevel LogLevel)
{
    /// <summary>Null unless a module runs under a debugger.</summary>
    public DebugOptions? Debug { get; init; }

    /// <summary>A larger cluster is generated.</summary>
    public const int MaxRecordedOsds = 100;

    /// <summary>The snapshot file to start a replica of.</summary>
    public string? Snapshot { get; init; }

    /// <summary>With a number, the cluster is generated at any size.</summary>
    public int? Pgs { get; init; }

    /// <summary>With a size, the cluster is generated, and each hard disk has a DB device.</summary>
    public ulong? DbSize { get; init; }

    /// <summary>Bytes per second for each OSD of a replica; null for the speed of the last run, or the default.</summary>
    public double? BackfillSpeed { get; init; }

    /// <summary>The bundled modules that a new cluster enables.</summary>
    public ImmutableArray<string> BundledModules { get; init; } = ["fsstatus", "rest", "webhook"];

    /// <summary>False for a cluster that runs a single plugin.</summary>
    public bool HasBundledModules { get; init; } = true;

    /// <inheritdoc cref="ModuleHostOptions.FindLibraries"/>
    public Func<Plugin, IEnumerable<string>>? FindLibraries { get; init; }

    /// <summary>Modules' commands pass <see cref="LocalCluster.Replay"/> even if the cluster has no recording.</summary>
    public bool AlwaysReplays { get; init; }

    /// <summary>The recorded daemons start with their counters and traffic paused.</summary>
    public bool IsHeld { get; init; }

    /// <inheritdoc cref="DevCluster.Daemons.RecordedDaemonOptions.TestClock"/>
    public Func<DateTimeOffset>? TestClock { get; init; }

    /// <inheritdoc cref="DevCluster.Daemons.RecordedDaemonOptions.ScrubOrderHandled"/>
    public Action? ScrubOrderHandled { get; init; }

    /// <summary>Changes the options of each manager, for tests that must not depend on its timeouts.</summary>
    public Func<ManagerOptions, ManagerOptions> AdjustManager { get; init; } = static options => options;
}
