using System.Collections.Immutable;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Settings;

/// <summary>The components and locations of a manager daemon.</summary>
public sealed record ManagerOptions
{
    /// <summary>The configuration of <c>mgr.NAME</c>: its identity, the monitor addresses and its key.</summary>
    public required CephConfiguration Configuration { get; init; }

    /// <summary>Folders of plugins, or plugin folders; of two with one name the first wins.</summary>
    public ImmutableArray<string> PluginPaths { get; init; } = [];

    /// <summary>What must outlive a restart; created 0700.</summary>
    public required string StateDirectory { get; init; }

    /// <summary>Where modules with <c>log_to_file</c> write; null: nowhere.</summary>
    public string? LogDirectory { get; init; }

    /// <summary>Holds the runners of the three languages.</summary>
    public string SdkDirectory { get; init; } = Path.Combine(AppContext.BaseDirectory, "sdk");

    public string Python { get; init; } = "python3";

    public string Node { get; init; } = "node";

    /// <summary>Build .NET plugins that are given as source; for development.</summary>
    public bool BuildSources { get; init; }

    /// <summary>Null in production.</summary>
    public DebugOptions? Debug { get; init; }

    /// <summary>Null: none.</summary>
    public string? AdminSocket { get; init; }

    /// <summary>
    /// Chooses the listen address once the monitors' options are known. Its argument looks up an option that was set explicitly. If it is
    /// null, the manager uses any free loopback port.
    /// </summary>
    public Func<Func<string, string?>, ListenRange>? ChooseAddress { get; init; }

    /// <summary>A new active manager waits this long for the first maps before modules start without them.</summary>
    public TimeSpan MapTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A command whose module has not loaded yet waits this long.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How often and how soon a module that fails is restarted.</summary>
    public RestartBudget Restarts { get; init; } = new();

    public RoleOptions Role { get; init; } = new();

    /// <summary>The transport for outgoing and incoming connections.</summary>
    public ITransport Transport { get; init; } = new SocketTransport { CanBatchReads = true };

    /// <summary>Follows <c>debug_mgr</c> and <c>debug_ms</c>; null when the loggers do not use them.</summary>
    public LogVerbosity? Verbosity { get; init; }

    /// <summary>Called with Ceph's options at the start and whenever they change, from any thread.</summary>
    public Action<ConfigSnapshot>? OptionsChanged { get; init; }

    /// <summary>The options that the process obeys, including those that <see cref="OptionsChanged"/> applies.</summary>
    public ObeyedOptions Obeyed { get; init; } = ManagerKeys.All;

    /// <summary>The health advice for missing Ceph modules; null when they are not expected.</summary>
    public string? CephModulesAdvice { get; init; }

    /// <summary>
    /// For a replica of another cluster: the last statistics of the OSDs that are down, which cannot report them. Called whenever this
    /// manager becomes active.
    /// </summary>
    public Func<PgMapImage?>? EarlierStatistics { get; init; }

    /// <summary>Changes the options of the module host, for the tools of module authors.</summary>
    public Func<ModuleHostOptions, ModuleHostOptions> AdjustHost { get; init; } = static options => options;

    /// <summary>In a module's test, the time that the PGs' time stamps follow. The PG health checks must compare them with it.</summary>
    public Func<DateTimeOffset>? PgClock { get; init; }

    /// <summary>Called for each scrub order that is sent to an OSD, so that a module's test can wait for its effect.</summary>
    public Action? ScrubOrderSent { get; init; }

    public DataSource DataSource { get; init; } = DataSource.Cluster;

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
