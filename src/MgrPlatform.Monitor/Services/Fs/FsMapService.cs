using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Commands;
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
public sealed class FsMapService(MonitorContext monitor) : PaxosService(monitor, "mdsmap")
{
    private const string MetadataPrefix = "mds_metadata";
    private const string MetadataKey = "last_metadata";

    private static readonly Codec<OrderedDictionary<string, string>> Texts = Codecs.Map(Codecs.String, Codecs.String);

    private SortedDictionary<ulong, OrderedDictionary<string, string>> _metadata = [];
    private SortedDictionary<ulong, IReadOnlyList<MdsHealthMetric>>? _healthMetrics;

    /// <summary>The committed map. Its epoch is 0 before the first commit.</summary>
    public FsMap Map { get; private set; } = new();

    public override IReadOnlyList<MonitorCommand> Commands =>
        [.. FsCommands.Of(this), .. FsChangeCommands.Of(Writer), .. FsFeatureCommands.Of(Writer)];

    public override IReadOnlyList<MessageType> Messages => [MessageType.MdsBeacon, MessageType.MdsLoadTargets];

    public override string DaemonKind => "mds";

    public override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata =>
        _metadata.Select(entry => (PendingFsMap.Find(Map, entry.Key)?.Name, entry.Value))
            .Where(static daemon => daemon.Name is not null)
            .Select(static daemon => KeyValuePair.Create(daemon.Name!, (IReadOnlyDictionary<string, string>)daemon.Value))
            .OrderBy(static daemon => daemon.Key, StringComparer.Ordinal);

    internal MonitorContext Context => Monitor;

    internal OsdMapService Osds => Monitor.Service<OsdMapService>();

    /// <summary>
    /// The map for the writers of other services. On the leader it includes the pending changes, which are committed no later than theirs.
    /// </summary>
    internal FsMap PendingOrMap => Monitor.IsWriteable && Writer.HasBegun ? Writer.Pending.Map : Map;

    private FsWriter Writer => field ??= new FsWriter(Monitor);

    private MdsRequests Requests => field ??= new MdsRequests(Writer);

    private MdsFailureDetector Detector => field ??= new MdsFailureDetector(Writer);

    /// <summary>The metrics of each daemon's last beacon. A new leader starts with those that the committed checks show.</summary>
    private SortedDictionary<ulong, IReadOnlyList<MdsHealthMetric>> HealthMetrics =>
        _healthMetrics ??= FsHealth.RestoreMetrics(Map, HealthChecks);

    /// <summary>Whether any file system of <see cref="PendingOrMap"/> uses the pool for data or metadata.</summary>
    internal bool Uses(long pool) => PendingOrMap.UsesPool(pool);

    /// <summary>Returns the metadata that an MDS reported when it started.</summary>
    internal IReadOnlyDictionary<string, string>? FindMetadata(ulong gid) => _metadata.GetValueOrDefault(gid);

    /// <summary>Returns the map of an epoch, or null if that epoch was trimmed or does not exist yet.</summary>
    internal FsMap? FindMap(ulong epoch) => epoch >= FirstCommitted && epoch <= LastCommitted && GetVersion(epoch) is not null
        ? LoadVersion<FsMap>(epoch)
        : null;

    public override bool TryReply(MonitorOperation operation)
    {
        if (operation.Message is MMDSLoadTargets && operation.Session.May("mds", CapPermissions.Execute))
        {
            return false; // Even targets that equal the committed ones can undo a pending change.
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

        if (beacon.State == MdsState.Absent)
        {
            return false;
        }

        if (info.StateSequence > beacon.Sequence)
        {
            Monitor.NoReply(operation); // A newer beacon has already been handled.
            return true;
        }

        // A request that is based on an older map only shows that the MDS is alive. The MDS repeats it with its next beacon.
        if (beacon.PaxosVersion >= EpochFor(info) && IsChange(info, beacon))
        {
            return false;
        }

        Detector.RecordBeacon(beacon.GlobalId, Monitor.Elapsed);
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
            Monitor.NoReply(operation); // The MDS needs no reply, because it waits for the map.
            return Requests.SetExportTargets(request) ? UpdateOutcome.AfterCommit() : UpdateOutcome.Done;
        }

        var beacon = (MMDSBeacon)operation.Message;
        Detector.RecordBeacon(beacon.GlobalId, Monitor.Elapsed);
        if (PendingFsMap.Find(Map, beacon.GlobalId)?.State != Writer.Pending.FindMds(beacon.GlobalId)?.State)
        {
            return UpdateOutcome.Retry; // The request must not be judged by a state that the MDS cannot know yet.
        }

        if (Requests.NeedsBlocklist(beacon) && !Writer.CanChangeOsdMap)
        {
            return UpdateOutcome.NotNow;
        }

        if (!Requests.Apply(operation.Session, beacon))
        {
            Monitor.NoReply(operation);
            return UpdateOutcome.Done;
        }

        HealthMetrics[beacon.GlobalId] = beacon.Health;

        // An MDS that exits or reports damage waits for the acknowledgment.
        var mustRestart = Writer.Pending.FindMds(beacon.GlobalId) is null && beacon.State is not (MdsState.Absent or MdsState.Damaged);
        return UpdateOutcome.AfterCommit(mustRestart ? () => Dismiss(operation) : () => Acknowledge(operation, beacon));
    }

    public override void OnRestart()
    {
        Detector.OnElection(Monitor.Elapsed);
        _healthMetrics = null;
    }

    public override void Tick()
    {
        Detector.RestartIfStalled(Monitor.Elapsed);
        if (!IsWriteable || LastCommitted == 0)
        {
            return;
        }

        var isMonitorDown = Monitor.Quorum.Count < Monitor.MonMap.Ranks.Count;
        Detector.Check(Monitor.Elapsed, Monitor.Elapsed - Monitor.QuorumSince, isMonitorDown);
        if (Writer.CanChangeOsdMap)
        {
            RankMaintenance.Apply(Writer);
            StandbyChoice.Apply(Writer.Pending);
        }

        Writer.Pending.UpdateDerivedFields(Monitor.Release); // They can change after an upgrade of Ceph or mgrp.
        if (Writer.Pending.IsChanged)
        {
            Propose();
        }
    }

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
        Writer.Begin(new PendingFsMap(Map, () => Monitor.Now), new(_metadata));
        foreach (var gid in HealthMetrics.Keys.Except(Map.MdsRoles.Keys).ToList())
        {
            HealthMetrics.Remove(gid);
        }
    }

    protected override void CreateInitial() => Writer.Pending.Change(static map => map with
    {
        Compat = MdsCompat.Default,
        EnableMultiple = true,
        EverEnabledMultiple = true,
    });

    protected override void EncodePending(MonitorTransaction transaction)
    {
        PutVersion(transaction, WireWriter.Encode(Writer.Pending.Complete(Monitor.Version.Release), Monitor.QuorumFeatures));
        foreach (var gid in Writer.Metadata.Keys.Except(Writer.Pending.Map.MdsRoles.Keys).ToList())
        {
            Writer.Metadata.Remove(gid);
        }

        var writer = new WireWriter();
        writer.WriteMap(Writer.Metadata, Codecs.UInt64, Texts);
        if (!writer.Written.SequenceEqual(Store.Get(MetadataPrefix, MetadataKey)))
        {
            transaction.Put(MetadataPrefix, MetadataKey, writer.ToArray());
        }
    }

    protected override IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth() => FsHealth.Check(Writer.Pending.Map, HealthMetrics);

    protected override ulong TrimTo() =>
        LastCommitted > Monitor.Options.MapVersionsKept ? LastCommitted - Monitor.Options.MapVersionsKept : 0;

    private bool ReplyToUnknown(MonitorOperation operation, MMDSBeacon beacon)
    {
        if (beacon.State == MdsState.Boot)
        {
            return false;
        }

        Dismiss(operation);
        return true;
    }

    // An empty map makes an MDS restart. It has the highest epoch, because after a restore the MDS may know a later one than this map's.
    private void Dismiss(MonitorOperation operation) =>
        Monitor.Reply(operation, new MMDSMap(Monitor.Fsid, uint.MaxValue, new MdsMap { Epoch = uint.MaxValue, Compat = Map.Compat }, ""));

    // The epoch of the newest map that is sent to this MDS.
    private uint EpochFor(MdsInfo info) =>
        Map.Filesystems.FirstOrDefault(filesystem => filesystem.MdsMap.Daemons.ContainsKey(info.Gid))?.MdsMap.Epoch
        ?? Map.StandbyEpochs.GetValueOrDefault(info.Gid);

    private bool IsChange(MdsInfo info, MMDSBeacon beacon) => !info.LaggySince.IsZero
        || (info.State != beacon.State && beacon.State != MdsState.Boot)
        || info.JoinFilesystem != MdsRequests.JoinFilesystemOf(Map, beacon)
        || !HasSameHealthMetrics(beacon);

    private bool HasSameHealthMetrics(MMDSBeacon beacon)
    {
        var known = HealthMetrics.TryGetValue(beacon.GlobalId, out var metrics) ? metrics : [];
        return known.Select(Content).SequenceEqual(beacon.Health.Select(Content));

        static (ushort, HealthSeverity, string) Content(MdsHealthMetric metric) => (metric.Type, metric.Severity, FsHealth.TextOf(metric));
    }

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
}
