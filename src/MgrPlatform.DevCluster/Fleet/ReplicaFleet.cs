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
    private static readonly string[] SoftwareKeys = ["ceph_release", "ceph_version", "ceph_version_short", "osd_objectstore"];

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

    private UTime Now => UTime.From(Options.Time.GetUtcNow());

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

    private protected override int[] Update(OsdMap map, TimeSpan now, bool isTick)
    {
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

    private protected override IEnumerable<Message> FindMapRequests()
    {
        var epoch = _model.Map.Epoch;
        if (_model.FindPgTempChanges() is { Count: > 0 } changes)
        {
            yield return new MOSDPGTemp(epoch, epoch, changes, Forced: false);
        }

        foreach (var (id, pool) in _model.Map.Client.Pools.Where(static pool => pool.Value.PgCountPending < pool.Value.PgCount))
        {
            yield return new MOSDPGReadyToMerge(epoch, new PgId(id, pool.PgCount - 1), default, default, epoch, epoch, Ready: true);
        }
    }

    private static ClusterModel LoadModel(FleetOptions options)
    {
        var snapshot = options.Snapshot;
        var metadata = snapshot.Metadata;
        var state = StateFile.Read(options.StateFile) ?? new ModelState(snapshot.OsdMap, snapshot.PgMap);
        state = state with { BackfillSpeed = options.BackfillSpeed ?? state.BackfillSpeed };
        return new ClusterModel(state, DeviceSize, UTime.From(options.Daemon.Time.GetUtcNow()));

        ulong? DeviceSize(int osd) =>
            metadata.GetValueOrDefault($"osd.{osd}")?.GetValueOrDefault("bluestore_bdev_size") is { } text
            && ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var size) && size > 0
                ? size
                : null;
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
