using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// Maintains the FS map: the file systems, the MDS that holds each rank, and the standbys. Each version is a full map. An MDS that
/// misses its beacons is blocklisted and replaced by a standby.
/// </summary>
public sealed partial class FsMapService(MonitorContext monitor) : PaxosService(monitor, "mdsmap")
{
    private const string MetadataPrefix = "mds_metadata";
    private const string MetadataKey = "last_metadata";

    private static readonly Codec<OrderedDictionary<string, string>> Texts = Codecs.Map(Codecs.String, Codecs.String);

    private readonly SortedDictionary<ulong, (TimeSpan At, ulong Sequence)> _beacons = [];
    private readonly SortedDictionary<ulong, IReadOnlyList<MdsHealthMetric>> _healthMetrics = [];
    private SortedDictionary<ulong, OrderedDictionary<string, string>> _metadata = [];
    private SortedDictionary<ulong, OrderedDictionary<string, string>> _pendingMetadata = [];
    private PendingFsMap? _pending;
    private TimeSpan _lastTick;

    /// <summary>The committed map. Its epoch is 0 before the first commit.</summary>
    public FsMap Map { get; private set; } = new();

    public override IReadOnlyList<MonitorCommand> Commands =>
        [.. FsCommands.Of(this), .. FsChangeCommands.Of(this), .. FsFeatureCommands.Of(this)];

    public override IReadOnlyList<MessageType> Messages => [MessageType.MdsBeacon, MessageType.MdsLoadTargets];

    public override string DaemonKind => "mds";

    public override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata =>
        _metadata.Select(entry => (PendingFsMap.Find(Map, entry.Key)?.Name, entry.Value))
            .Where(static daemon => daemon.Name is not null)
            .Select(static daemon => KeyValuePair.Create(daemon.Name!, (IReadOnlyDictionary<string, string>)daemon.Value))
            .OrderBy(static daemon => daemon.Key, StringComparer.Ordinal);

    internal FsMapOptions Options => Monitor.Options.Filesystems;

    internal MonitorContext Context => Monitor;

    internal OsdMapService Osds => Monitor.Service<OsdMapService>();

    /// <summary>The next version. It may be used only on the leader, while <see cref="PaxosService.IsWriteable"/> is true.</summary>
    internal PendingFsMap Pending => _pending ?? throw new InvalidOperationException("the map of file systems has no pending changes here");

    /// <summary>
    /// Whether any file system uses the pool for data or metadata. The leader includes the pending changes, which are committed no
    /// later than the pending OSD map.
    /// </summary>
    internal bool Uses(long pool) => (Monitor.IsWriteable && _pending is not null ? _pending.Map : Map).Filesystems.Any(
        filesystem => filesystem.MdsMap.MetadataPool == pool || filesystem.MdsMap.DataPools.Contains(pool));

    /// <summary>Returns the metadata that an MDS reported when it started.</summary>
    internal IReadOnlyDictionary<string, string>? FindMetadata(ulong gid) => _metadata.GetValueOrDefault(gid);

    /// <summary>Returns the map of an epoch, or null if that epoch was trimmed or does not exist yet.</summary>
    internal FsMap? FindMap(ulong epoch) => epoch >= FirstCommitted && epoch <= LastCommitted && GetVersion(epoch) is not null
        ? LoadVersion<FsMap>(epoch)
        : null;

    public override bool TryReply(MonitorOperation operation)
    {
        if (operation.Message is MMDSLoadTargets request)
        {
            return TryReply(operation, request);
        }

        if (operation.Message is not MMDSBeacon beacon || beacon.Fsid != Monitor.Fsid || operation.Session.Type != EntityType.Mds
            || !operation.Session.May("mds", CapPermissions.Execute))
        {
            Monitor.NoReply(operation);
            return true;
        }

        if (!Monitor.IsLeader)
        {
            return false;
        }

        var info = PendingFsMap.Find(Map, beacon.GlobalId);
        if (info is null)
        {
            return ReplyToUnknown(operation, beacon);
        }

        if (info.StateSequence > beacon.Sequence)
        {
            Monitor.NoReply(operation); // A newer beacon has already been handled.
            return true;
        }

        var isChange = info.State != beacon.State && beacon.State != MdsState.Boot && IsValidTransition(info, beacon.State);
        if (!info.LaggySince.IsZero || isChange || info.JoinFilesystem != JoinFilesystemOf(Map, beacon) || !HasSameHealthMetrics(beacon))
        {
            return false;
        }

        RecordBeacon(beacon);
        Acknowledge(operation, beacon);
        return true;
    }

    public override bool Offers(string subscription) => FsSubscriptions.Offers(subscription);

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (LastCommitted > 0)
        {
            FsSubscriptions.Update(Monitor, Map, session, subscription);
        }
    }

    public override UpdateOutcome Prepare(MonitorOperation operation)
    {
        if (operation.Message is MMDSLoadTargets request)
        {
            return Prepare(operation, request);
        }

        var beacon = (MMDSBeacon)operation.Message;
        if (NeedsBlocklist(beacon) && !Osds.IsWriteable)
        {
            return UpdateOutcome.NotNow;
        }

        RecordBeacon(beacon);
        if (beacon.State == MdsState.Boot && Pending.FindMds(beacon.GlobalId) is null)
        {
            Boot(operation.Session, beacon);
        }
        else if (Pending.FindMds(beacon.GlobalId) is { } info)
        {
            if (!Transition(info, beacon))
            {
                Monitor.NoReply(operation);
                return UpdateOutcome.Done;
            }
        }
        else
        {
            Monitor.NoReply(operation);
            return UpdateOutcome.Done;
        }

        return UpdateOutcome.AfterCommit(() => Acknowledge(operation, beacon));
    }

    /// <summary>Removes an MDS from the map. If it holds a rank, it may still be writing, so it is blocklisted too.</summary>
    internal void Fail(ulong gid)
    {
        if (Pending.FindMds(gid) is not { } info)
        {
            return;
        }

        var mayWrite = info.Rank >= 0 && info.State != MdsState.StandbyReplay;
        Pending.Fail(gid, mayWrite ? Blocklist(info) : 0);
        _pendingMetadata.Remove(gid);
        Propose();
    }

    // Regardless of which daemon found the damage, the rank's holder is the one that may still write.
    private void Damage(int fs, int rank)
    {
        var holder = Pending.Find(fs)!.MdsMap.Up.TryGetValue(rank, out var gid) ? Pending.FindMds(gid) : null;
        Pending.Damage(fs, rank, holder is null ? 0 : Blocklist(holder));
    }

    private uint Blocklist(MdsInfo info) =>
        Osds.Blocklist([info.Addresses], UTime.From(Monitor.Now.ToDateTimeOffset() + Options.BlocklistTime));

    protected override void UpdateFromStore()
    {
        if (LastCommitted == 0)
        {
            return;
        }

        Map = LoadVersion<FsMap>(LastCommitted);
        _metadata = Store.Get(MetadataPrefix, MetadataKey) is { } bytes
            ? StoreReading.Decode(MetadataPrefix, MetadataKey, bytes, static (ref reader) =>
                new SortedDictionary<ulong, OrderedDictionary<string, string>>(reader.ReadMap(Codecs.UInt64, Texts).ToDictionary()))
            : [];
    }

    protected override void PostRefresh() => Monitor.UpdateSubscribers(this);

    protected override void CreatePending()
    {
        _pending = new PendingFsMap(Map, () => Monitor.Now);
        _pendingMetadata = new(_metadata);
    }

    protected override void CreateInitial() => Pending.Change(static map => map with
    {
        Compat = MdsCompat.Default,
        EnableMultiple = true,
        EverEnabledMultiple = true,
    });

    protected override void EncodePending(MonitorTransaction transaction)
    {
        PutVersion(transaction, WireWriter.Encode(Pending.Complete(Monitor.Version.Release), Monitor.QuorumFeatures));
        var writer = new WireWriter();
        writer.WriteMap(_pendingMetadata, Codecs.UInt64, Texts);
        if (!writer.Written.SequenceEqual(Store.Get(MetadataPrefix, MetadataKey)))
        {
            transaction.Put(MetadataPrefix, MetadataKey, writer.ToArray());
        }
    }

    protected override IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth() =>
        _pending is null ? [] : FsHealth.Check(_pending.Map, _healthMetrics);

    protected override ulong TrimTo() =>
        LastCommitted > Monitor.Options.MapVersionsKept ? LastCommitted - Monitor.Options.MapVersionsKept : 0;

    private bool ReplyToUnknown(MonitorOperation operation, MMDSBeacon beacon)
    {
        if (beacon.State == MdsState.Boot)
        {
            return false;
        }

        // The MDS was removed from the map. An empty map makes it restart.
        Monitor.Reply(operation, new MMDSMap(Monitor.Fsid, Map.Epoch, new MdsMap { Epoch = Map.Epoch, Compat = Map.Compat }, ""));
        return true;
    }

    // Looked up for every beacon, because the named file system may be created later, and mds_join_fs may change.
    private static int JoinFilesystemOf(FsMap map, MMDSBeacon beacon) =>
        map.Filesystems.FirstOrDefault(filesystem => filesystem.MdsMap.FsName == beacon.FsName)?.Id ?? -1;

    // The monitor assigns a standby's state. The standby may only report that it is exiting or that what it reads is damaged. Any other
    // request was sent before it saw the map.
    private static bool IsValidTransition(MdsInfo info, MdsState wanted) => info.State is MdsState.Standby or MdsState.StandbyReplay
        ? wanted is MdsState.Absent or MdsState.Damaged || wanted == info.State
        : wanted is not (MdsState.Standby or MdsState.StandbyReplay);

    private bool HasSameHealthMetrics(MMDSBeacon beacon)
    {
        var known = _healthMetrics.TryGetValue(beacon.GlobalId, out var metrics) ? metrics : [];
        return known.Count == beacon.Health.Count
            && known.Zip(beacon.Health).All(static pair =>
                pair.First.Type == pair.Second.Type && pair.First.Message == pair.Second.Message);
    }

    // An MDS that may have written is blocklisted in the proposal that reassigns its rank, to prevent two writers.
    private bool NeedsBlocklist(MMDSBeacon beacon) => beacon.State is MdsState.Absent or MdsState.Damaged
        || (beacon.State == MdsState.Boot
            && PendingFsMap.All(Pending.Map).Any(info => info.Name == beacon.Name && info.Gid != beacon.GlobalId));

    private void RecordBeacon(MMDSBeacon beacon) => _beacons[beacon.GlobalId] = (Monitor.Elapsed, beacon.Sequence);

    private void Acknowledge(MonitorOperation operation, MMDSBeacon beacon) => Monitor.Reply(
        operation,
        new MMDSBeacon
        {
            PaxosVersion = Map.Epoch,
            Fsid = Monitor.Fsid,
            GlobalId = beacon.GlobalId,
            Name = beacon.Name,
            State = beacon.State,
            Sequence = beacon.Sequence,
            Features = (ulong)Features.Default,
        });

    private void Boot(MonitorSession session, MMDSBeacon beacon)
    {
        // A known name with a new global ID means that the MDS has restarted.
        foreach (var former in PendingFsMap.All(Pending.Map).Where(info => info.Name == beacon.Name).ToList())
        {
            Fail(former.Gid);
        }

        Pending.AddStandby(new MdsInfo
        {
            Gid = beacon.GlobalId,
            Name = beacon.Name,
            Addresses = session.Addresses,
            State = MdsState.Standby,
            StateSequence = beacon.Sequence,
            Features = (Features)beacon.Features,
            Compat = beacon.Compat,
            JoinFilesystem = JoinFilesystemOf(Pending.Map, beacon),
        });
        _pendingMetadata[beacon.GlobalId] = new OrderedDictionary<string, string>(
            new SortedDictionary<string, string>(beacon.Metadata.ToDictionary(), StringComparer.Ordinal))
        {
            ["addr"] = session.Addresses.ToString(),
        };
    }

    // Applies a beacon's state to the pending map. Returns false if the beacon must not be acknowledged.
    private bool Transition(MdsInfo info, MMDSBeacon beacon)
    {
        _healthMetrics[beacon.GlobalId] = beacon.Health;
        if (info.JoinFilesystem != JoinFilesystemOf(Pending.Map, beacon))
        {
            Pending.ChangeMds(info.Gid, each => each with { JoinFilesystem = JoinFilesystemOf(Pending.Map, beacon) });
        }

        if (!info.LaggySince.IsZero)
        {
            Pending.ChangeMds(info.Gid, static each => each with { LaggySince = UTime.Zero });
        }

        switch (beacon.State)
        {
            case MdsState.Boot:
                return true;
            case MdsState.Absent:
                Fail(info.Gid); // The MDS reports that it is shutting down.
                return true;
            case MdsState.Stopped when info.State != MdsState.StandbyReplay:
                Pending.Stop(info.Gid);
                return true;
            case MdsState.Damaged when info.Rank >= 0:
                Damage(Pending.Map.MdsRoles[info.Gid], info.Rank);
                return true;
            case MdsState.Damaged:
                Fail(info.Gid);
                return true;
            default:
                if (info.State == MdsState.Stopping && beacon.State != MdsState.Stopping)
                {
                    return false; // The MDS has not yet seen the map that stops it.
                }

                if (IsValidTransition(info, beacon.State) && info.State != beacon.State)
                {
                    Pending.ChangeMds(info.Gid, each => each with { State = beacon.State, StateSequence = beacon.Sequence });
                }

                return true;
        }
    }
}
