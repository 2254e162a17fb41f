using System.Collections.ObjectModel;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Quorum;

namespace MgrPlatform.Monitor.Services.Monmap;

/// <summary>Maintains the monmap. It alone determines the membership: configuration only supplies addresses to probe.</summary>
public sealed class MonmapService(MonitorContext monitor) : PaxosService(monitor, "monmap")
{
    private const string MetadataPrefix = "monitor_store";
    private const string MetadataKey = "last_metadata";

    private static readonly Codec<OrderedDictionary<int, OrderedDictionary<string, string>>> MetadataCodec =
        Codecs.Map(Codecs.Int32, Codecs.Map(Codecs.String, Codecs.String));

    private MonMap _pending = new();
    private bool _isPendingChanged;
    private IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>>? _pendingMetadata;

    /// <summary>The committed map, or the one from mkfs before the first commit.</summary>
    public MonMap Map { get; private set; } = new();

    /// <summary>
    /// The metadata that the monitors reported, by rank. It is read from the store on each access, because it changes without a new
    /// monmap epoch.
    /// </summary>
    public IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> Metadata =>
        Store.Get(MetadataPrefix, MetadataKey) is { } bytes
            ? StoreReading.Decode(MetadataPrefix, MetadataKey, bytes, static (ref r) => MetadataCodec.Read(ref r))
                .ToDictionary(static member => member.Key, static member => (IReadOnlyDictionary<string, string>)member.Value)
            : ReadOnlyDictionary<int, IReadOnlyDictionary<string, string>>.Empty;

    public override IReadOnlyList<MonitorCommand> Commands =>
        [.. MonmapCommands.Of(this), .. MonmapChangeCommands.Of(this), .. ElectionCommands.Of(this)];

    public override IReadOnlyList<MessageType> Messages => [MessageType.MonJoin];

    public override string DaemonKind => "mon";

    public override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata =>
        Metadata.Where(member => member.Key < Map.Ranks.Count).OrderBy(static member => member.Key)
            .Select(member => KeyValuePair.Create(Map.Ranks[member.Key], MonitorVersion.Update(member.Value, Monitor.Release)));

    internal MonitorContext Context => Monitor;

    /// <summary>
    /// The pending map on the leader, and otherwise the committed map. It is for other services that commit together with it.
    /// </summary>
    internal MonMap PendingOrMap => Monitor.IsLeader && _pending.Epoch >= Map.Epoch && _pending.Fsid == Map.Fsid ? _pending : Map;

    /// <summary>The map as it will be after the pending changes are committed.</summary>
    internal MonMap Pending => _pending;

    /// <summary>
    /// Whether the pending map adds or removes a monitor. A command that would change the members again must wait for it, because only
    /// the election after that change shows whether the next one keeps a quorum.
    /// </summary>
    internal bool AreMembersChanging => !_pending.Ranks.SequenceEqual(Map.Ranks);

    public override bool Offers(string subscription) => subscription == "monmap";

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (Map.Epoch > 0 && subscription.Next <= Map.Epoch)
        {
            Monitor.Deliver(session, subscription, Message(), Map.Epoch);
        }
    }

    public MMonMap Message() => new(Map);

    /// <summary>Returns the map of an epoch, or the newest for 0. Returns null if the epoch is not stored.</summary>
    public MonMap? Find(ulong epoch) => epoch == 0 || epoch == Map.Epoch ? Map : FindVersion<MonMap>(epoch);

    /// <summary>Whether the current quorum would still be a majority if this monitor were removed from the map.</summary>
    internal bool HasQuorumWithout(string name)
    {
        var members = Map.Ranks.Count - 1;
        return members > 0 && Monitor.Quorum.Count(rank => Map.Ranks[rank] != name) > members / 2;
    }

    /// <summary>Stores the monitors' metadata for <c>mon metadata</c>. The leader calls this after an election.</summary>
    internal void SetMetadata(IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> metadata)
    {
        if (!IsWriteable || Same(metadata, Metadata))
        {
            return;
        }

        _pendingMetadata = metadata;
        Propose();
    }

    internal void Change(MonMap map)
    {
        _pending = map;
        _isPendingChanged = true;
        Propose();
    }

    public override bool TryReply(MonitorOperation operation)
    {
        // Check the caps: MMonJoin is meant for monitors, but any client can send it.
        if (operation.Session.May("mon", CapPermissions.Write | CapPermissions.Execute))
        {
            return false;
        }

        Monitor.NoReply(operation);
        return true;
    }

    public override UpdateOutcome Prepare(MonitorOperation operation)
    {
        Monitor.NoReply(operation);
        if (operation.Message is not MMonJoin join || join.Fsid != Map.Fsid
            || (_pending.Monitors.TryGetValue(join.Name, out var known) && known.Addresses.Equals(join.Addresses)))
        {
            return UpdateOutcome.Done;
        }

        if (_pending.Monitors.Values.Any(monitor => monitor.Name != join.Name && monitor.Addresses.Equals(join.Addresses)))
        {
            return UpdateOutcome.Done; // Another monitor has this address. The operator must remove that one first.
        }

        Change(MonMapEdit.Add(MonMapEdit.Remove(_pending, join.Name), join.Name, join.Addresses, Monitor.Now));
        return UpdateOutcome.AfterCommit();
    }

    protected override void UpdateFromStore()
    {
        Map = LastCommitted == 0 ? MonitorSeed.ReadMonMap(Store) ?? Map : LoadVersion<MonMap>(LastCommitted);
        Store.RaiseFormat(QuorumFormat.Of(Map));
        if (LastCommitted > 0 && Map.Epoch >= Monitor.MonMap.Epoch)
        {
            Monitor.MonMap = Map;
        }
    }

    public override void OnActive() => CommitInjectedMap();

    public override void Tick()
    {
        CommitInjectedMap();
        RaiseMinimumRelease([]);
    }

    /// <param name="members">The metadata of the quorum's members, after an election.</param>
    internal void RaiseMinimumRelease(IReadOnlyCollection<IReadOnlyDictionary<string, string>> members)
    {
        if (!IsWriteable || LastCommitted == 0)
        {
            return;
        }

        var release = MinimumRelease.Of(_pending, Monitor.Release, members);
        if (release > _pending.MinMonRelease)
        {
            Change(_pending with { MinMonRelease = release });
        }
    }

    /// <summary>
    /// Commits the monmap in use if it is newer than the committed one, so that the other monitors and the clients receive it. A
    /// recovered leader is in that state only if an operator injected the map into its store.
    /// </summary>
    private void CommitInjectedMap()
    {
        if (IsWriteable && LastCommitted > 0 && Monitor.MonMap.Epoch > Map.Epoch && !_isPendingChanged)
        {
            Change(Monitor.MonMap);
        }
    }

    protected override void PostRefresh() => Monitor.UpdateSubscribers(this);

    protected override void CreatePending()
    {
        _pending = Map with { RemovedRanks = [] }; // Removed ranks describe only the change of one epoch.
        _isPendingChanged = false;
        _pendingMetadata = null;
    }

    protected override void CreateInitial()
    {
        _pending = Map with { Epoch = 0 };
        _isPendingChanged = true;
    }

    protected override void EncodePending(MonitorTransaction transaction)
    {
        if (_isPendingChanged)
        {
            var map = _pending with { Epoch = (uint)LastCommitted + 1, Modified = Monitor.Now };
            PutVersion(transaction, WireWriter.Encode(map));
            if (LastCommitted == 0)
            {
                transaction.EraseRange(MonitorSeed.Prefix, "", ""); // The auth service commits the initial keyring in this transaction too.
            }
        }

        if (_pendingMetadata is { } metadata)
        {
            var writer = new WireWriter();
            writer.WriteMap(
                metadata.OrderBy(static member => member.Key).ToDictionary(
                    static member => member.Key,
                    static member =>
                        new OrderedDictionary<string, string>(member.Value.OrderBy(static pair => pair.Key, StringComparer.Ordinal))),
                Codecs.Int32, Codecs.Map(Codecs.String, Codecs.String));
            transaction.Put(MetadataPrefix, MetadataKey, writer.ToArray());
        }
    }

    protected override ulong TrimTo() =>
        LastCommitted > Monitor.Options.MapVersionsKept ? LastCommitted - Monitor.Options.MapVersionsKept : 0;

    private static bool Same(
        IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> left,
        IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> right) =>
        left.Count == right.Count && left.All(member =>
            right.TryGetValue(member.Key, out var other) && other.Count == member.Value.Count
            && member.Value.All(pair => other.TryGetValue(pair.Key, out var value) && value == pair.Value));
}
