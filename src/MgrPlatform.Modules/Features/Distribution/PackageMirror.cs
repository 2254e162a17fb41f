using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>
/// Keeps the packages of an active or standby manager in sync with the cluster. Each is fetched separately, so a hanging server delays no
/// other package. The previous version keeps running until the new one arrives.
/// </summary>
internal sealed partial class PackageMirror(
    HostEnvironment env, ModuleDirectory modules, PackageStore store, IPackageFiles cache, HostSignals signals) : IHostFeature
{
    private static readonly TimeSpan InitialRetryDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(30);

    /// <summary>For a package that was downloaded and is unusable. Each attempt downloads all of it again.</summary>
    private static readonly TimeSpan MaxRefusedDelay = TimeSpan.FromMinutes(5);

    /// <summary>One installation causes many turns of the host's loop, and the check needs several system calls for each package.</summary>
    private static readonly TimeSpan DiskCheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Module, string Sha256), Fetch> _fetches = []; // A record can name another module's package.
    private readonly Dictionary<string, string> _present = []; // By module, the checksum of what it runs from.
    private readonly Dictionary<string, Installation> _wanted = [];
    private readonly Dictionary<string, string> _problems = [];
    private object? _recordsStamp;
    private HashSet<string>? _kept;
    private TimeSpan _nextDiskCheck;
    private int _holds;

    /// <summary>As of the last <see cref="Follow"/>.</summary>
    public MirrorState State { get; private set; } = new([], [], [], []);

    public void Register(FeatureRegistry registry)
    {
        registry.FollowPackages = Follow;
        registry.FindPackageVeto = FindVeto;
        registry.Records.Add(PackageRecords.Installations);
        registry.Records.Add(PackageRecords.Removals);
        registry.AddStep("packages", () => Sweep(modules.All.SelectMany(static agent => agent.Runs.Folders)));
        registry.BeforeDrain.Add(WhenIdleAsync);
    }

    /// <summary>The modules whose upgrade has not passed its watch yet, as of the last <see cref="Follow"/>.</summary>
    public List<(string Module, Installation Installation)> FindWatched()
    {
        lock (_lock)
        {
            return [.. _wanted.Where(static pair => pair.Value.Watch is not null).Select(static pair => (pair.Key, pair.Value))];
        }
    }

    /// <summary>Starts fetching missing packages and collects the completed ones.</summary>
    public MirrorState Follow(bool isBeforeScan)
    {
        lock (_lock)
        {
            ReadRecords();
            var checksDisk = isBeforeScan || env.Clock() >= _nextDiskCheck;
            if (checksDisk)
            {
                _nextDiskCheck = env.Clock() + DiskCheckInterval;
            }

            List<string> coming = [];
            foreach (var (module, installation) in _wanted)
            {
                var (chosen, fetch) = (installation.Current, Get(module, installation.Current, checksDisk));
                _problems.Remove(module);
                if (_present.TryGetValue(module, out var present) && !MayRun(installation, present))
                {
                    _present.Remove(module);
                }

                if (fetch.Problem is { } problem)
                {
                    _problems[module] = problem;
                    if (!_present.ContainsKey(module) && installation.Previous is { } previous)
                    {
                        (chosen, fetch) = (previous, Get(module, previous, checksDisk));
                    }
                }

                if (fetch.IsThere)
                {
                    _present[module] = chosen.Sha256;
                }
                else if (fetch.Problem is null)
                {
                    coming.Add(module);
                }
            }

            return State = new MirrorState(
                _present.ToImmutableDictionary(static pair => pair.Key, pair => cache.FolderOf(pair.Value, pair.Key)),
                _wanted.ToImmutableDictionary(static pair => pair.Key, static pair => pair.Value.Current.Version),
                [.. _problems],
                [.. coming])
            {
                Upgraded = [.. from pair in _wanted where pair.Value.Previous is not null select pair.Key],
            };
        }
    }

    /// <summary>While a command adds a package, nothing is swept.</summary>
    public IDisposable Hold()
    {
        AddHolds(1);
        return new Lease(() => AddHolds(-1));
    }

    /// <summary>Records that a command has put the package into the cache.</summary>
    public void MarkAvailable(string module, string sha256)
    {
        lock (_lock)
        {
            var work = _fetches.GetValueOrDefault((module, sha256))?.Work ?? Task.CompletedTask;
            _fetches[(module, sha256)] = new Fetch { IsThere = true, Work = work };
        }
    }

    /// <summary>Older code may misread the module's stored data, and no operator has chosen it.</summary>
    private static bool MayRun(Installation installation, string sha256) =>
        sha256 == installation.Current.Sha256 || sha256 == installation.Previous?.Sha256;

    private string? FindVeto(Plugin plugin)
    {
        var sha256 = Installation.ChecksumOf(plugin.Folder);
        var keys = env.Backend.Store;
        if (plugin.Folder != cache.FolderOf(sha256, plugin.Name)
            || PackageRecords.Installations.Find(keys, plugin.Name).Value is not { } installation
            || sha256 == installation.Current.Sha256)
        {
            return null;
        }

        if (!MayRun(installation, sha256))
        {
            return $"this manager has only version {plugin.Version}, which the cluster no longer keeps";
        }

        // After a downgrade, the previous package is the newer code. The installed one could not read the data that it converts.
        var readable = Math.Max(new StoredData(keys, plugin.Name).Version, installation.Current.StoreVersion ?? 1);
        return StoreVersionRecord.VersionOf(plugin) > readable
            ? $"this manager has only version {plugin.Version}, which must not migrate the stored data "
                + $"while {installation.Current.Version} is installed"
            : null;
    }

    /// <summary>Removes from the disk what the cluster has given up and no module runs from.</summary>
    private void Sweep(IEnumerable<string> foldersInUse)
    {
        lock (_lock)
        {
            HashSet<string> kept =
            [
                .. _wanted.Values.SelectMany(static wanted => wanted.Packages).Select(static package => package.Sha256),
                .. _present.Values,
                .. foldersInUse.Select(Installation.ChecksumOf),
            ];
            if (_holds > 0 || _kept?.SetEquals(kept) == true || !_fetches.Values.All(static fetch => fetch.Work.IsCompleted))
            {
                return;
            }

            _kept = kept;
            foreach (var gone in _fetches.Keys.Where(key => !kept.Contains(key.Sha256)))
            {
                _fetches.Remove(gone);
            }

            try
            {
                cache.Keep(kept);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                NotSwept(env.Logger, error.Message);
            }
        }
    }

    private Task WhenIdleAsync()
    {
        lock (_lock)
        {
            return Task.WhenAll(_fetches.Values.Select(static fetch => fetch.Work));
        }
    }

    private void AddHolds(int count)
    {
        lock (_lock)
        {
            (_holds, _kept) = (_holds + count, null);
        }
    }

    private void ReadRecords()
    {
        var keys = env.Backend.Store;
        var stamp = keys.StampBelow(PackageRecords.ModulePrefix);
        if (stamp == _recordsStamp)
        {
            return;
        }

        _recordsStamp = stamp;
        _wanted.Clear();
        _problems.Clear();
        var records = new PackageRecords(keys);
        foreach (var module in records.Modules)
        {
            try
            {
                _wanted[module] = records.Find(module)!;
            }
            catch (CommandException error)
            {
                _problems[module] = error.Message; // The running version keeps running.
            }
        }

        foreach (var removed in _present.Keys.Except(records.Modules))
        {
            _present.Remove(removed);
        }
    }

    private Fetch Get(string module, StoredPackage package, bool checksDisk)
    {
        if (!_fetches.TryGetValue((module, package.Sha256), out var fetch))
        {
            _fetches[(module, package.Sha256)] = fetch = new Fetch();
        }

        if (fetch.IsThere && checksDisk && !cache.Has(package.Sha256, module))
        {
            fetch.IsThere = false; // Someone has deleted the cache, for example to free disk space.
            fetch.Pause = InitialRetryDelay;
        }

        if (!fetch.IsThere && fetch.Work.IsCompleted && (env.Clock() >= fetch.Again || fetch.Source != package))
        {
            fetch.Source = package;
            fetch.Work = Task.Run(() => FetchAsync(module, package, fetch), CancellationToken.None);
        }

        return fetch;
    }

    private async Task FetchAsync(string module, StoredPackage package, Fetch fetch)
    {
        string? problem = null;
        var maxDelay = MaxRetryDelay;
        try
        {
            await cache.EnsureAsync(module, package, store, signals.Stopping);
        }
        catch (OperationCanceledException)
        {
            return;
        }
        catch (Exception error) when (error is CommandException or IOException or UnauthorizedAccessException)
        {
            // A disk error names a temporary file, which would change the health check with each attempt.
            problem = ObstacleFinder.OfDiskError(error)?.Text ?? error.Message;
            maxDelay = error is CommandException { Errno: Errno.Invalid } ? MaxRefusedDelay : maxDelay;
            NotFetched(env.Logger, module, package.Version, error.Message, fetch.Pause.TotalSeconds);
        }

        lock (_lock)
        {
            fetch.IsThere = problem is null;
            fetch.Problem = problem;
            fetch.Again = env.Clock() + fetch.Pause;
            fetch.Pause = fetch.Pause * 2 < maxDelay ? fetch.Pause * 2 : maxDelay;
        }

        signals.Wake();
    }

    [LoggerMessage(
        EventId = 4040,
        Level = LogLevel.Warning,
        Message = "Cannot fetch the package of {Module} {Version}: {Reason}; retrying in {Pause} s")]
    private static partial void NotFetched(ILogger logger, string module, string version, string reason, double pause);

    [LoggerMessage(EventId = 4041, Level = LogLevel.Warning, Message = "Cannot delete an unused package from disk: {Reason}")]
    private static partial void NotSwept(ILogger logger, string reason);

    private sealed class Fetch
    {
        public Task Work { get; set; } = Task.CompletedTask;

        public StoredPackage? Source { get; set; }

        public bool IsThere { get; set; }

        public string? Problem { get; set; }

        public TimeSpan Again { get; set; }

        public TimeSpan Pause { get; set; } = InitialRetryDelay;
    }
}
