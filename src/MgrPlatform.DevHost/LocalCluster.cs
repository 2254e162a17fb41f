using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using MgrPlatform.Client;
using MgrPlatform.DevHost.Replay;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Mgr;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevHost;

/// <summary>Runs monitors, managers and simulated daemons in this process, and starts them in order. Disposing stops them.</summary>
/// <param name="report">Receives what the start is waiting for, and the daemons' warnings and errors.</param>
public sealed class LocalCluster(DevOptions options, Action<LogLevel, string> report) : IAsyncDisposable
{
    private static readonly string[] ManagerNames = ["x", "y", "z", "w", "v"];

    // Starting processes and reading directories blocks threads. Leases and beacons must not wait for the pool to grow.
    private const int Threads = 32;

    /// <summary>As many as the recording has.</summary>
    private const int DefaultOsds = 3;

    /// <summary>If unclean PGs do not change for this long, the user has probably broken the cluster on purpose.</summary>
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(20);

    /// <summary>A new cluster cannot have been broken yet, but its machine may be busy.</summary>
    private static readonly TimeSpan NewClusterStallTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Disabled modules are loaded one at a time, so many of them could delay the start for long.</summary>
    private static readonly TimeSpan OptionsTimeout = TimeSpan.FromSeconds(30);

    private readonly Stack<IAsyncDisposable> _parts = new();
    private IReadOnlyList<string> _monitorNames = [];
    private IDisposable? _published;
    private bool _isNew;

    public static int MaxManagers => ManagerNames.Length;

    public DevDirectory Directory { get; } = new(options.Directory);

    public StartupWaiter StartupWaiter { get; } = new(line => report(LogLevel.Information, line), TimeProvider.System);

    /// <summary><see cref="StartMonitorsAsync"/> sets this property and the next three.</summary>
    public DevMonitors Monitors { get; private set; } = null!;

    public DevAdmin Admin { get; private set; } = null!;

    public DevManagers Managers { get; private set; } = null!;

    public SimulatedStorage Storage { get; private set; } = null!;

    /// <summary>From <see cref="Prepare"/> on; null for an ordinary dev cluster.</summary>
    public Replica? Replica { get; private set; }

    /// <summary>From <see cref="Prepare"/> on.</summary>
    public CommandReplay Replay { get; private set; } = null!;

    /// <summary>The user-facing error for a failed start; null for an internal error.</summary>
    public static CommandLineException? Explain(Exception error, string directory) => error switch
    {
        AddressInUseException => new CommandLineException(
            $"a monitor of {directory} cannot listen: {error.Message}; stop the other process, or use another --dir",
            ExitCode.Failure),
        ClientException or MonitorStoreException or SnapshotException or SocketException or IOException or UnauthorizedAccessException =>
            new CommandLineException(error.Message, ExitCode.Failure),
        _ => null,
    };

    /// <summary>Locks the directory and creates its missing files. Returns whether the cluster already existed.</summary>
    public bool Prepare()
    {
        ThreadPool.SetMinThreads(Threads, Threads);
        var request = ReplicaFiles.ReadRequest(options);
        Keep(ClusterLock.Take(options.Directory));
        Replica = new ReplicaFiles(Directory).Open(request, options);
        Replay = new CommandReplay(
            request?.Source ?? Replica?.Snapshot, options.AlwaysReplays ? ReplayHost.TestCluster : ReplayHost.DevCluster, Warn);
        (_monitorNames, var isKept) = Directory.Prepare(options.Monitors, Replica?.Snapshot);
        return isKept;
    }

    public async Task StartMonitorsAsync(CancellationToken cancellationToken)
    {
        var logs = Keep(new DevLogs(Directory, options.LogLevel));
        Monitors = Keep(new DevMonitors(Directory, logs, StartupWaiter, Warn));
        await Monitors.StartAllAsync(_monitorNames, cancellationToken);
        Admin = Keep(await DevAdmin.ConnectAsync(Directory, StartupWaiter, cancellationToken));
        await Monitors.WhenInQuorumAsync(Admin, cancellationToken);
        Managers = Keep(new DevManagers(Directory, options, Admin, logs, StartupWaiter, report));
        Managers.Interceptor = options.AlwaysReplays || Replay.HasRecording ? Replay : null;
        Storage = Keep<SimulatedStorage>(Replica is null
            ? new DevStorage(Directory, Admin, logs, StartupWaiter, Warn)
            : new ReplicaStorage(Replica.Snapshot, Directory, Admin, logs, StartupWaiter, Warn));
        Storage.Playback.IsHeld = options.IsHeld;
        Storage.TestClock = options.TestClock;
        Storage.ScrubOrderHandled = options.ScrubOrderHandled;
        _published = new ClusterFile(
            Directory.AdminSocket($"mgr.{ManagerNames[0]}"), Environment.ProcessId, Product.Version, Directory.Conf)
            .Publish(new ClusterDirectory(options.Directory));
    }

    /// <summary>Runs before the managers start, so that modules see a complete cluster from the beginning.</summary>
    public async Task StartStorageAsync(CancellationToken cancellationToken)
    {
        if (Storage is ReplicaStorage replica)
        {
            await replica.StartAllAsync(options.BackfillSpeed, cancellationToken);
            Managers.EarlierStatistics = () => replica.Fleet.DownStatistics;
            Managers.DataSource = DataSource.Of(Replica!.Snapshot) with { IsReplica = true };
            return;
        }

        var recorded = (DevStorage)Storage;
        var osds = Directory.CountOsds(options.Osds, DefaultOsds);
        await Admin.StepAsync(token => recorded.MakeAsync(osds, options.Osds is not null, token), cancellationToken);
        if (osds > 0)
        {
            await recorded.StartAllAsync(cancellationToken);

            // With fewer OSDs than copies not even new pools become clean.
            await Admin.StepAsync(
                async token => _isNew = await new DevSeed(Admin).SeedPoolsAsync(token) && osds >= DefaultOsds, cancellationToken);
        }
    }

    /// <returns>The name of the one that serves, once its modules have settled.</returns>
    public async Task<string> StartManagersAsync(CancellationToken cancellationToken)
    {
        if (options.HasBundledModules)
        {
            await Admin.StepAsync(token => new DevSeed(Admin).SeedModulesAsync(options.BundledModules, token), cancellationToken);
        }

        return await Managers.StartAllAsync(ManagerNames[..options.Managers], cancellationToken);
    }

    /// <returns>Whether all placement groups are clean; for a replica, whether all have been reported.</returns>
    public async Task<bool> WhenCleanAsync(CancellationToken cancellationToken)
    {
        if (Storage is not ReplicaStorage replica)
        {
            return await new CleanPgs(Admin, StartupWaiter).WaitAsync(_isNew ? NewClusterStallTimeout : StallTimeout, cancellationToken);
        }

        var areReported = await new CleanPgs(Admin, StartupWaiter, () => replica.KnownPgs)
            .WaitAsync(NewClusterStallTimeout, cancellationToken);
        await replica.WhenRanksAreTakenAsync(cancellationToken);
        return areReported;
    }

    /// <summary>Runs all steps, for callers that print nothing between them.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Prepare();
        await StartMonitorsAsync(cancellationToken);
        await StartStorageAsync(cancellationToken);
        await StartManagersAsync(cancellationToken);
        await WhenCleanAsync(cancellationToken);
    }

    /// <summary>Waits until the monitors list the modules' commands, because clients look commands up there.</summary>
    public Task WhenCommandsAreKnownAsync(CancellationToken cancellationToken) => StartupWaiter.AwaitAsync(
        async token =>
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
            while (await Admin.ReadCommandsAsync(token) is var known
                && Managers.Active?.Commands.Entries.Any(entry => entry.Module.Length > 0 && known.Find(entry.Prefix) is null) == true)
            {
                await timer.WaitForNextTickAsync(token);
            }
        },
        static () => "the monitors to learn the modules' commands",
        cancellationToken);

    /// <summary>The monitors refuse <c>config set</c> for an option until the manager has loaded its module and reported it.</summary>
    public async Task WhenOptionsAreKnownAsync(CancellationToken cancellationToken)
    {
        if (Managers.Active is not { } manager)
        {
            return;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(OptionsTimeout);
        try
        {
            await StartupWaiter.AwaitAsync(manager.WhenDescribedAsync, static () => "the options of the disabled modules", limit.Token);
            await Admin.WhenManagersAsync(map => manager.Modules.All(module => HasOptionsOf(module, map)), limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Warn("the options of some modules are not known yet, so 'config set' may refuse them");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _published?.Dispose();
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }
    }

    private static bool HasOptionsOf(ModuleStatus module, MgrMap map)
    {
        var listed = map.AvailableModules.FirstOrDefault(known => known.Name == module.Name);
        return module.Options.All(option => option.IsSecret || listed?.Options.ContainsKey(option.Name) == true);
    }

    private void Warn(string line) => report(LogLevel.Warning, line);

    private T Keep<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Push(part);
        return part;
    }
}
