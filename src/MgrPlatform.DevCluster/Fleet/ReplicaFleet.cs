using System.Globalization;
using MgrPlatform.Client.Monitors;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>The OSDs of a replica. Their data comes from one <see cref="ClusterModel"/>, which is saved between runs.</summary>
public sealed partial class ReplicaFleet : OsdFleet
{
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(30);
    private static readonly string[] SoftwareKeys =
        ["ceph_release", "ceph_version", "ceph_version_short", "osd_objectstore", "bluestore_min_alloc_size"];

    private readonly IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> _metadata;
    private readonly ClusterModel _model;
    private readonly string _stateFile;
    private volatile PgMapImage _down;
    private Task _saving = Task.CompletedTask;
    private TimeSpan _lastTick;
    private TimeSpan _saveAt;

    private ReplicaFleet(FleetOptions options, ClusterModel model, MonitorClientOptions client, ILoggerFactory loggers)
        : base(options.Daemon, client, loggers)
    {
        _model = model;
        _metadata = options.Snapshot.Metadata;
        _stateFile = options.StateFile;
        _down = model.DescribeDown();
        _saveAt = options.BackfillSpeed is null ? TimeSpan.MaxValue : SaveInterval;
        model.TakeChangedOsds();
    }

    /// <summary>The last statistics of the OSDs that are down, and of the PGs that no OSD reports.</summary>
    public PgMapImage DownStatistics => _down;

    internal override OsdMap AppliedMap => _model.Map;

    private UTime Now => TimeOf(Options);

    /// <summary>Loads the model and follows the monitors. No OSD runs yet.</summary>
    /// <exception cref="Client.ClientException">The monitors refuse the fleet's key, or do not respond.</exception>
    /// <exception cref="IOException">The state file cannot be read.</exception>
    public static async Task<ReplicaFleet> StartAsync(FleetOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var client = await MonitorClientOptions.FromAsync(options.Daemon.Configuration, cancellationToken);
        var fleet = new ReplicaFleet(options, LoadModel(options), client, loggers);
        try
        {
            await fleet.ConnectAsync(cancellationToken);
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts an OSD of the map that is not running. It boots unless the map has it up at a free port.</summary>
    public Task<ISimulatedOsd> StartOsdAsync(int id, CephxKey key, CancellationToken cancellationToken)
    {
        var map = Map;
        var former = map.IsUp(id) ? map.Client.ClientAddresses[id].Msgr2 : null;
        return AddAsync(new OsdIdentity(id, map.Daemons.Uuids[id], key, MetadataOf(id, map), former), cancellationToken);
    }

    /// <inheritdoc cref="PoolChanges.Fill"/>
    public Task<FillResult> FillAsync(long pool, long bytes) => CallAsync(() => _model.Fill(pool, bytes, Now));

    /// <summary>Bytes per second for each OSD.</summary>
    public Task<double> GetBackfillSpeedAsync() => CallAsync(() => _model.BackfillSpeed);

    public Task SetBackfillSpeedAsync(double bytesPerSecond) => CallAsync(() =>
    {
        ScheduleSave();
        return _model.BackfillSpeed = bytesPerSecond;
    });

    /// <inheritdoc cref="ClusterModel.DeletionSpeed"/>
    public Task<double?> GetDeletionSpeedAsync() => CallAsync(() => _model.DeletionSpeed);

    public Task SetDeletionSpeedAsync(double? bytesPerSecond) => CallAsync(() =>
    {
        ScheduleSave();
        return _model.DeletionSpeed = bytesPerSecond;
    });

    /// <inheritdoc cref="ClusterModel.FinishBackfill"/>
    public Task FinishBackfillAsync() => CallAsync(() =>
    {
        _model.FinishBackfill(Now);
        return true;
    });

    /// <summary>Completes when the fleet has received the maps and options that the monitors have sent so far.</summary>
    public Task CatchUpAsync(CancellationToken cancellationToken) => Monitors.GetVersionAsync("osdmap", limit: null, cancellationToken);

    /// <summary>Whether the OSD map shows how full the OSDs are.</summary>
    public Task<bool> IsFullnessPublishedAsync() => CallAsync(() => Enumerable.Range(0, _model.Map.Client.MaxOsd)
        .All(osd => !_model.Map.IsUp(osd) || _model.FullnessOf(osd) == (_model.Map.StateOf(osd) & FleetOsd.Fullness)));

    /// <summary>Closes all connections and saves the model. The OSDs stay up in the map for the next run.</summary>
    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await _saving;
        if (_saveAt != TimeSpan.MaxValue && Running.IsCompletedSuccessfully)
        {
            Save(_model.Save());
        }
    }

    internal override IEnumerable<PgId> FindCreated(int osd) => _model.FindCreated(osd);

    internal override MPGStats Report(int osd, bool withPgs) => _model.Report(osd, withPgs);

    internal override OsdState? FullnessOf(int osd) => _model.FullnessOf(osd);

    internal override ulong? OverrideCounter(string path, OsdStat stat) => path switch
    {
        "osd.numpg" => stat.PgCount,
        "osd.stat_bytes" => stat.Statfs.Total,
        "osd.stat_bytes_used" => stat.Statfs.UsedRaw,
        _ => null,
    };

    private protected override void Scrub(PgId pg, ScrubKind kind) => _model.RequestScrub(pg, kind, Now);

    private protected override int[] Update(OsdMap map, TimeSpan now, bool isTick)
    {
        _model.SetPgLimit(PgLimitOf(Monitors.Maps.Config), Now);
        if (isTick)
        {
            // Before a new map is applied, so that its PGs are seen waiting for backfill at any speed.
            _model.Advance(now - _lastTick, Now);
            _lastTick = now;
        }

        if (map.Epoch != _model.Map.Epoch)
        {
            _model.Follow(map, Now);
            _down = _model.DescribeDown();
        }

        var changed = _model.TakeChangedOsds();
        if (changed.Length > 0)
        {
            ScheduleSave();
        }

        if (now >= _saveAt && _saving.IsCompleted)
        {
            _saveAt = TimeSpan.MaxValue;
            var state = _model.Save();
            _saving = Task.Run(() => Save(state));
        }

        return changed;
    }

    private protected override IEnumerable<(int Primary, Message Request)> FindMapRequests() => _model.FindMapRequests();

    private static UTime TimeOf(RecordedDaemonOptions options) => UTime.From(options.TestClock?.Invoke() ?? options.Time.GetUtcNow());

    /// <param name="options">Those that the monitors have for all OSDs.</param>
    private static int PgLimitOf(IReadOnlyDictionary<string, string>? options)
    {
        return (int)Math.Min(int.MaxValue, Read("mon_max_pg_per_osd", 250) * Read("osd_max_pg_per_osd_hard_ratio", 3));

        double Read(string name, double preset) =>
            double.TryParse(options?.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var value) && value >= 1 ? value : preset;
    }

    private static ClusterModel LoadModel(FleetOptions options)
    {
        var snapshot = options.Snapshot;
        var now = TimeOf(options.Daemon);
        var state = StateFile.Read(options.StateFile) ?? new ModelState(snapshot.OsdMap, InitialStatistics(options, now));
        state = state with { BackfillSpeed = options.BackfillSpeed ?? state.BackfillSpeed };
        return new ClusterModel(state, osd => OsdDevices.Of(snapshot.Metadata.GetValueOrDefault($"osd.{osd}")), now);
    }

    /// <summary>In a test, the snapshot counts as taken when the test clock starts.</summary>
    private static PgMapImage InitialStatistics(FleetOptions options, UTime now)
    {
        var statistics = options.Snapshot.PgMap;
        var taken = UTime.From(options.Snapshot.Created);
        return options.Daemon.TestClock is null
            ? statistics
            : statistics with { Pgs = statistics.Pgs.ToDictionary(static pg => pg.Key, pg => PgStamps.Shift(pg.Value, taken, now)) };
    }

    /// <summary>An OSD that was added to the replica runs the same software as the others, on its host in the CRUSH map.</summary>
    private IReadOnlyDictionary<string, string> MetadataOf(int osd, OsdMap map)
    {
        if (_metadata.TryGetValue($"osd.{osd}", out var known))
        {
            return known;
        }

        var other = _metadata.FirstOrDefault(static daemon => daemon.Key.StartsWith("osd.", StringComparison.Ordinal)).Value;
        var metadata = other?.Where(static field => SoftwareKeys.Contains(field.Key)).ToDictionary() ?? [];
        var crush = CrushIndex.Of(map.Client.Crush);
        metadata["hostname"] = crush.ParentOf(osd) is { } host ? crush.NameOf(host.Id) : "localhost";
        return metadata;
    }

    private void ScheduleSave() => _saveAt = _saveAt == TimeSpan.MaxValue ? Uptime + SaveInterval : _saveAt;

    private void Save(ModelState state)
    {
        try
        {
            StateFile.Write(_stateFile, state);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotSaved(Logger, _stateFile, error.Message);
        }
    }

    [LoggerMessage(EventId = 6303, Level = LogLevel.Error, Message = "Cannot save the replica's state in {Path}: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string path, string reason);
}
