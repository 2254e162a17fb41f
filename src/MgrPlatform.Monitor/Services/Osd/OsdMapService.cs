using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The OSD map service. Every epoch is stored as an incremental and as a full map. Both have exactly the bytes that ceph-mon would write,
/// because OSDs compare checksums.
/// </summary>
public sealed class OsdMapService : PaxosService
{
    internal const string MapSubscription = "osdmap";
    private const string CreationSubscription = "osd_pg_creates";

    private readonly MapDistributor _maps;
    private readonly StrayOsds _strays;
    private readonly FailureDetector _liveness;
    private readonly OsdRequests _requests;
    private readonly OsdMapWriter _writer;
    private readonly OsdMessageFilter _filter;
    private readonly PgCreationOrders _orders;
    private readonly PgLifecycle _pgs;
    private readonly PoolOperations _pools;
    private readonly MapMaintenance _maintenance;
    private readonly PurgedSnaps _purgedSnaps;
    private readonly OsdMetadataStore _metadata;
    private readonly TrimFloor _trimFloor = new();
    private readonly EpochPace _pace = new();
    private readonly OsdMapEncoder _encoder = new();
    private PendingOsdMap? _pending;
    private OsdMap? _proposed;
    private byte[]? _proposedBytes;
    private PgMapper? _mapper;

    public OsdMapService(MonitorContext monitor)
        : base(monitor, "osdmap")
    {
        _metadata = new OsdMetadataStore(monitor.Store);
        _purgedSnaps = new PurgedSnaps(monitor.Store, Name);
        BlocklistExtensions = new BlocklistExtensions(monitor.Store, Name);
        _maps = new MapDistributor(this);
        _strays = new StrayOsds(this, _maps);
        _orders = new PgCreationOrders(this);
        _writer = new OsdMapWriter(this, _metadata, _purgedSnaps);
        _liveness = new FailureDetector(_writer, _maps);
        _requests = new OsdRequests(_writer, _maps, _liveness, _strays);
        _pgs = new PgLifecycle(_writer, _maps);
        _pools = new PoolOperations(_writer, ReplyAgain);
        _maintenance = new MapMaintenance(_writer);
        _filter = new OsdMessageFilter(this, _maps, _liveness, _trimFloor);
    }

    /// <summary>The committed map. Its epoch is 0 before the first commit.</summary>
    public OsdMap Map { get; private set; } = new(new OsdMapClientPart(), new OsdMapDaemonPart(), 0);

    /// <summary>Maps the PGs of <see cref="Map"/> to OSDs.</summary>
    public PgMapper Mapper => ReferenceEquals(_mapper?.OsdMap, Map) ? _mapper : _mapper = new PgMapper(Map, _mapper);

    public override IReadOnlyList<MonitorCommand> Commands =>
    [
        .. OsdCommands.Of(this), .. OsdReportCommands.Of(this), .. OsdMetadataCommands.Of(this),
        .. PoolShowCommands.Of(this), .. PoolGetCommand.Of(this), .. CrushShowCommands.Of(this), .. CrushRuleShowCommands.Of(this),
        .. WriteCommands().Select(AfterConsequences),
    ];

    public override IReadOnlyList<MessageType> Messages =>
    [
        MessageType.OsdBoot, MessageType.OsdAlive, MessageType.OsdMarkMeDown, MessageType.OsdMarkMeDead, MessageType.OsdFailure,
        MessageType.OsdFull, MessageType.OsdPgTemp, MessageType.OsdBeacon, MessageType.OsdPgCreated, MessageType.PoolOperation,
        MessageType.MonGetOsdMap, MessageType.MonGetPurgedSnaps, MessageType.RemoveSnaps, MessageType.OsdPgReadyToMerge,
    ];

    public override string DaemonKind => "osd";

    public override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata => _metadata.All();

    /// <summary>The startup options, with later configuration changes applied.</summary>
    internal OsdMapOptions Options => Monitor.Options.Osds;

    /// <summary>Whether an invalid upmap is accepted and then dropped, as by ceph-mon, instead of being refused.</summary>
    internal bool AcceptsInvalidUpmaps { get; init; }

    /// <summary>For a prediction, which has no PG digest and must not report a refusal that the real monitors would not give.</summary>
    internal bool AssumesEmptyPools { get; init; }

    internal FailureDetector FailureDetector => _liveness;

    /// <summary>The changes for the next epoch. Available only on the leader, while <see cref="PaxosService.IsWriteable"/>.</summary>
    internal PendingOsdMap Pending => _pending ?? throw new InvalidOperationException("the OSD map has no pending changes here");

    internal PgCreations PendingCreations { get; private set; } = new();

    internal MonitorContext Context => Monitor;

    internal override bool IsPaced => true;

    internal BlocklistExtensions BlocklistExtensions { get; }

    /// <summary>Returns whether a file system uses a pool. The file system service sets it.</summary>
    internal Func<long, bool>? FilesystemUses { get; set; }

    /// <summary>Returns the active manager's latest PG digest, or null if it has not sent one.</summary>
    internal Func<PgMapDigest?> DigestSource { get; set; } = static () => null;

    /// <summary>The store of the OSDs' keys; null if this monitor has none.</summary>
    internal IOsdKeys? Keys { get; set; }

    internal PgMapDigest? Digest() => DigestSource();

    /// <param name="pool">A pool of the pending map.</param>
    internal PoolContents ContentsOf(long pool) => AssumesEmptyPools
        ? new PoolContents(ObjectStatSum.Zero, IsComplete: true, IsNew: false)
        : PoolContents.Of(Digest(), pool, Pending.FindPool(pool)!, Monitor.Now);

    /// <summary>Repeats the reply to a pool operation of librados.</summary>
    public override void ReplyAgain(MonitorOperation operation, CommandResult reply) => Monitor.Reply(
        operation, new MPoolOpReply(LastCommitted, Monitor.Fsid, reply.Code, Map.Epoch, reply.Output.ToArray()));

    public override bool Offers(string subscription) => subscription is MapSubscription or CreationSubscription;

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (LastCommitted == 0 || subscription.Next > LastCommitted)
        {
            return;
        }

        if (subscription.What == CreationSubscription)
        {
            _orders.UpdateCreations(session, subscription);
            return;
        }

        _maps.Deliver(session, subscription);
    }

    public override bool TryReply(MonitorOperation operation)
    {
        if (operation.MapsOwedFrom is { } owed)
        {
            _maps.SendMaps(operation, owed);
            return true;
        }

        if (operation.Message is not (MPoolOp or MMonGetOSDMap or MRemoveSnaps) && !operation.Session.May("osd", CapPermissions.Execute))
        {
            Monitor.NoReply(operation);
            return true;
        }

        if (_strays.NotifyStray(operation))
        {
            return true;
        }

        switch (operation.Message)
        {
            case MMonGetOSDMap wanted:
                _maps.ReplyWanted(operation, wanted);
                return true;
            case MMonGetPurgedSnaps wanted:
                ReplyPurgedSnaps(operation, wanted);
                return true;
            default:
                return _filter.TryReply(operation);
        }
    }

    public override UpdateOutcome Prepare(MonitorOperation operation) => operation.Message switch
    {
        // The filter drops these once the sender is down in the committed map.
        MOSDAlive or MOSDPGTemp or MOSDPGReadyToMerge when operation.Session.Osd is { } osd && Pending.GoesDown(osd) =>
            UpdateOutcome.Retry,
        MOSDBoot boot => _requests.PrepareBoot(operation, boot),
        MOSDBeacon beacon => _liveness.PrepareBeacon(operation, beacon),
        MOSDAlive alive when operation.Session.Osd is { } osd => _requests.PrepareAlive(operation, osd, alive),
        MOSDMarkMeDown down => _requests.PrepareMarkMeDown(operation, down),
        MOSDMarkMeDead dead => _requests.PrepareMarkMeDead(operation, dead),
        MOSDFailure failure when operation.Session.Osd is { } osd => _liveness.PrepareFailure(operation, osd, failure),
        MOSDFull full => _requests.PrepareFull(operation, full),
        MOSDPGTemp temporary => _requests.PreparePgTemp(operation, temporary),
        MOSDPGCreated created => _pgs.PrepareCreated(operation, created),
        MOSDPGReadyToMerge pg => _pgs.PrepareReadyToMerge(operation, pg),
        MRemoveSnaps removed => _writer.Snapshots.PrepareRemoveSnaps(operation, removed),
        MPoolOp change => _pools.PreparePoolOperation(operation, change),
        _ => Monitor.Ignore(operation),
    };

    public override void OnRestart()
    {
        _liveness.OnRestart();
        _strays.OnRestart();
        _maintenance.OnRestart();
    }

    public override void Tick()
    {
        var changes = _liveness.Tick(Map);
        if (!_writer.IsWriteable)
        {
            return;
        }

        changes |= _maintenance.ExpireBlocklist() | _maintenance.CheckUpmapsOnce() | _writer.Snapshots.ForgetPurgedSnaps()
            | _maintenance.EnforceQuotas();
        if (changes || _orders.IsQueueStalled)
        {
            Propose();
        }
    }

    /// <summary>
    /// Blocklists addresses from the next epoch on. A manager failover uses this: the new manager map refers to that epoch, and both maps
    /// are proposed together.
    /// </summary>
    /// <returns>The first epoch that blocklists the addresses.</returns>
    public uint Blocklist(IEnumerable<EntityAddressVector> addresses, UTime until)
    {
        foreach (var address in addresses.SelectMany(static vector => vector.Addresses))
        {
            // OSDs look addresses up with the type "any", so an entry of another type would never match.
            Pending.Blocklist.Block(address with { Type = EntityAddressType.Any }, until, BlocklistExtensions);
        }

        Propose(immediately: true);
        return Pending.Epoch;
    }

    /// <summary>The metadata that an OSD sent when it booted; null if it never booted.</summary>
    public IReadOnlyDictionary<string, string>? FindMetadata(int osd) => _metadata.Find(osd);

    /// <summary>The stored map of an epoch. The newest is cached, so the caller must not change the bytes.</summary>
    internal byte[]? ReadFull(ulong epoch) => _maps.ReadFull(epoch);

    /// <summary>The map of an epoch; null if that epoch was trimmed or does not exist yet.</summary>
    internal OsdMap? FindMap(ulong epoch) =>
        epoch >= FirstCommitted && epoch <= LastCommitted && GetFull(epoch) is { } bytes
            ? StoreReading.Decode(Name, $"full_{epoch}", bytes, static (ref reader) => reader.Read<OsdMap>())
            : null;

    internal override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> SnapshotDaemonMetadata() => _metadata.All();

    internal CleanEpochs CleanEpochs() => _trimFloor.Describe(Map);

    protected override TimeSpan DueAfter(TimeSpan firstChange) =>
        _pace.Due(firstChange, Map.Client.MaxOsd, Monitor.HasBacklog(), Monitor.Options);

    protected override void OnChange(MonitorOperation? cause)
    {
        switch (cause)
        {
            case null:
                _pace.OnOwnChange(Monitor.Elapsed);
                break;
            case { Message: MOSDPGCreated created } when PendingCreations.HasOrders(created.Pg.Pool):
                break; // Only a pool's last PG changes the map.
            case { Session.Type: EntityType.Osd }:
                _pace.OnOsdRequest(Monitor.Elapsed);
                break;
            default:
                _pace.OnClientRequest(Monitor.Elapsed);
                break;
        }
    }

    protected override void UpdateFromStore()
    {
        if (LastCommitted == 0)
        {
            return;
        }

        Map = ApplyLastIncremental() ?? LoadFull<OsdMap>(LastCommitted);
        if (_proposed is not null)
        {
            if (_proposed.Epoch == Map.Epoch && _proposed.Crc == Map.Crc)
            {
                _maps.SetNewestFull(Map.Epoch, _proposedBytes);
            }

            _pace.OnCommitted(Monitor.Elapsed);
            _proposed = null;
            _proposedBytes = null;
        }

        _metadata.OnCommitted(ChangedKeys(OsdMetadataStore.Prefix));
        Monitor.Release = (Release)Math.Max((int)Release.Pacific, (int)Map.Daemons.RequireOsdRelease);
        _trimFloor.OnNewMap(Map);
        _orders.Load();
        BlocklistExtensions.Load();
        _liveness.ForgetDownOsds(Map);
    }

    protected override void PostRefresh()
    {
        _orders.UpdateCreationHistories();
        Monitor.UpdateSubscribers(this, what => what == MapSubscription || _orders.IsCreating);
        _strays.NotifyDownOsds();
        _liveness.ReplyToReporters(Map);
        _maps.ShareWithSome();
    }

    protected override void CreatePending()
    {
        _pending = new PendingOsdMap(Map);
        PendingCreations = _orders.CreatePending();
        _metadata.CreatePending();
        _pace.BeginEpoch();
    }

    protected override void EncodePending(MonitorTransaction transaction)
    {
        if (LastCommitted == 0)
        {
            EncodeFirst(transaction);
            return;
        }

        _pgs.FinishCreations();
        PoolFullness.Apply(Pending);
        BlocklistExtensions.Encode(transaction, Map.Daemons, Pending);
        var features = OsdReleases.Encoding(Pending.OsdRelease);
        (var incremental, _proposed, var full) = Pending.Build(Monitor.Now, features, _encoder);
        PutVersion(transaction, WireWriter.Encode(incremental, features));
        PutFull(transaction, full);
        _proposedBytes = full;
        _purgedSnaps.Add(transaction, Pending);
        _orders.Encode(transaction, PendingCreations);
        _metadata.Encode(transaction);
    }

    protected override IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth()
    {
        if (_proposed is not { } map)
        {
            return [];
        }

        return OsdHealth.Check(map, Monitor.Config).Concat(ErasureCodeHealth.Check(map)).Concat(SettingsHealth.Check(map, Monitor.Config))
            .Concat(OsdReleases.Check(_writer));
    }

    protected override ulong TrimTo()
    {
        var kept = Options.Config.Get(MonitorKeys.OsdMapEpochsKept);
        return LastCommitted <= kept || _orders.IsCreating ? 0 : Math.Min(LastCommitted - kept, _trimFloor.OldestNeeded(Map));
    }

    private IEnumerable<MonitorCommand> WriteCommands() =>
    [
        .. OsdChangeCommands.Of(_writer), .. OsdLifecycleCommands.Of(_writer),
        .. PoolCommands.Of(_writer), .. PoolSetCommands.Of(_writer), .. Tiers.TierCommands.Of(_writer),
        .. CrushCommands.Of(_writer, new OsdStartupCommands(this)), .. CrushRuleCommands.Of(_writer),
        .. CrushClassCommands.Of(_writer), .. WeightSetCommands.Of(_writer),
    ];

    private MonitorCommand AfterConsequences(MonitorCommand command) => command with
    {
        WriteHandler = call =>
        {
            Pending.Upmaps.BeforeCommand();
            return MustWaitForTiers(command.Prefix) ? CommandOutcome.Retry : command.WriteHandler!(call);
        },
    };

    // A cache tier gets its base pool's snapshots, and their removals, only when the epoch is written.
    private bool MustWaitForTiers(string prefix)
    {
        var isTierCommand = prefix.StartsWith("osd tier", StringComparison.Ordinal);
        if (isTierCommand && Pending.NewRemovedSnaps.Count > 0)
        {
            return true;
        }

        return (isTierCommand || prefix.StartsWith("osd pool", StringComparison.Ordinal))
            && Pending.NewPools.Values.Any(static pool => pool.TierOf >= 0 || pool.Tiers.Count > 0);
    }

    /// <summary>
    /// Replies to an OSD that has missed trimmed epochs. It cannot boot until it knows which snapshots were purged in them.
    /// </summary>
    private void ReplyPurgedSnaps(MonitorOperation operation, MMonGetPurgedSnaps wanted)
    {
        // The OSD asks for one epoch more than it has. It resumes booting only if the reply does not go beyond its newest map.
        var (last, purged) = _purgedSnaps.Between(wanted.First, (uint)Math.Min(wanted.Last, LastCommitted));
        var known = Math.Max(wanted.First, 1) - 1;
        Monitor.Reply(operation, new MMonGetPurgedSnapsReply(LastCommitted, wanted.First, Math.Max(last, known), purged));
    }

    /// <summary>
    /// Builds the new map from the previous one. Decoding a large full map costs several times as much, and would discard everything that
    /// is cached for its CRUSH map.
    /// </summary>
    /// <returns>Null if the full map must be read from the store.</returns>
    private OsdMap? ApplyLastIncremental()
    {
        if (Map.Epoch == 0 || Map.Epoch + 1 != LastCommitted)
        {
            return null;
        }

        var incremental = LoadVersion<OsdMapIncremental>(LastCommitted);
        var next = OsdMapUpdate.Apply(Map, incremental);

        // A leader of another release may have applied it differently.
        return _proposed?.Crc == incremental.FullCrc || _encoder.Verify(next, incremental) ? next : null;
    }

    private void EncodeFirst(MonitorTransaction transaction)
    {
        var release = (Release)Math.Max((int)Options.RequireOsdRelease, (int)Monitor.MonMap.MinMonRelease);
        var options = Monitor.MonMap.MinMonRelease > Release.Pacific ? Options with { RequireOsdRelease = release } : Options;
        var first = FirstOsdMap.Make(Monitor.Fsid, Monitor.Now, options);
        var features = OsdReleases.Encoding(release);
        var full = WireWriter.Encode(first, features);
        var client = new OsdIncrementalClientPart { Fsid = Monitor.Fsid, Epoch = first.Epoch, Modified = Monitor.Now, FullMap = full };
        var daemons = new OsdIncrementalDaemonPart { EncodeFeatures = features };
        PutVersion(transaction, WireWriter.Encode(new OsdMapIncremental(client, daemons, 0, OsdMap.CrcOf(full)), features));
        PutFull(transaction, full);
    }
}
