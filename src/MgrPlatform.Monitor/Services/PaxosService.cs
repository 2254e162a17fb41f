using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Services;

/// <summary>
/// A service whose state the monitors replicate through Paxos, such as a map, the cluster log or the cephx keys. Every monitor has
/// the committed state. The leader also has a pending state, which collects the changes of the next version.
/// <code>
/// Event                       Calls
/// a commit, on every monitor  UpdateFromStore on the changed services, and then PostRefresh on them
/// a new leader                CreatePending, and CreateInitial if the service has no version yet
/// a message                   TryReply on any monitor; if it returns false, Prepare on the leader changes the pending state
/// the end of a step           EncodePending adds the next version to one transaction with the other services' changes
/// that proposal commits       UpdateFromStore and CreatePending, and then the waiting requests get their replies
/// an election before that     the pending state is discarded, and the waiting requests are retried with the new leader
/// </code>
/// The service's name is its store prefix. The keys are <c>first_committed</c>, <c>last_committed</c>, one key per version, and
/// <c>full_N</c> for full maps. Only the monitor's loop calls a service. Anything that must survive an election has to be in the
/// committed state.
/// </summary>
public abstract class PaxosService(MonitorContext monitor, string name) : MonitorService(monitor)
{
    private const string FirstCommittedKey = "first_committed";
    private const string LastCommittedKey = "last_committed";
    private const string HealthPrefix = "health";

    // Bounds the transaction if paxos_service_trim_max is 0, which means no limit in Ceph.
    private const ulong MaxTrimCount = 10_000;

    private static readonly IReadOnlyDictionary<string, HealthCheck> Healthy = new SortedDictionary<string, HealthCheck>();
    private TimeSpan? _changedAt;
    private bool _isUrgent;
    private Func<string, IEnumerable<string>>? _changedKeys;
    private bool _isLoaded;
    private ulong _proposedFirst;

    /// <summary>The service's store prefix, as in Ceph: <c>osdmap</c>, <c>mdsmap</c>, <c>logm</c> and so on.</summary>
    public string Name { get; } = name;

    public ulong FirstCommitted { get; private set; }

    public ulong LastCommitted { get; private set; }

    /// <summary>The health checks that the leader stored with the last commit of this service.</summary>
    public IReadOnlyDictionary<string, HealthCheck> HealthChecks { get; private set; } = Healthy;

    /// <summary>Whether this monitor is the leader and may change the pending state now.</summary>
    public bool IsWriteable => Monitor.IsWriteable && HasPending;

    internal bool HasPending { get; private set; }

    /// <summary>Whether enough old versions can be erased. False while an earlier trim is in flight.</summary>
    internal bool CanTrim => IsWriteable && FindTrimEnd() is not null;

    /// <summary>When the pending state should be proposed, on the monotonic clock; null if it has no changes.</summary>
    internal TimeSpan? ProposeAt => _changedAt switch
    {
        null => null,
        { } first when _isUrgent => first,
        { } first => DueAfter(first),
    };

    /// <summary>
    /// Whether the service's versions are so costly that its changes wait for its own deadline, and do not join other services'
    /// proposals.
    /// </summary>
    internal virtual bool IsPaced => false;

    protected IMonitorStore Store => Monitor.Store;

    /// <summary>The daemon type whose metadata this service stores, such as <c>mon</c> or <c>osd</c>; empty for none.</summary>
    public virtual string DaemonKind => "";

    /// <summary>The metadata that those daemons reported, by daemon name. <c>versions</c> and <c>node ls</c> show it.</summary>
    public virtual IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata => [];

    /// <summary>Returns a snapshot of <see cref="DaemonMetadata"/> that any thread may enumerate.</summary>
    internal virtual IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> SnapshotDaemonMetadata() => [.. DaemonMetadata];

    /// <summary>Applies a message to the pending state. Called on the leader while the service is writeable.</summary>
    public virtual UpdateOutcome Prepare(MonitorOperation operation) => UpdateOutcome.Done;

    /// <summary>
    /// Called on the leader for a duplicate of a message that was committed with an <see cref="UpdateOutcome.Reply"/>. The service
    /// must send that reply again.
    /// </summary>
    public virtual void ReplyAgain(MonitorOperation operation, CommandResult reply)
    {
    }

    /// <summary>Returns when to propose a pending state that was first changed at this time.</summary>
    protected virtual TimeSpan DueAfter(TimeSpan firstChange) => firstChange;

    /// <summary>Called when the pending state has changed. The cause is the request that changed it, if any.</summary>
    protected virtual void OnChange(MonitorOperation? cause)
    {
    }

    /// <summary>
    /// Returns the keys that the new version wrote or erased, or null if they are unknown. Valid only during
    /// <see cref="UpdateFromStore"/>.
    /// </summary>
    protected IEnumerable<string>? ChangedKeys(string prefix) => _changedKeys?.Invoke(prefix);

    /// <summary>Reads the committed state up to <see cref="LastCommitted"/>.</summary>
    protected abstract void UpdateFromStore();

    /// <summary>Recreates the pending state from the committed state.</summary>
    protected abstract void CreatePending();

    /// <summary>Fills the pending state of the service's first version in a new cluster.</summary>
    protected virtual void CreateInitial()
    {
    }

    /// <summary>
    /// Writes the pending state as version <see cref="LastCommitted"/> + 1. It must advance the version counter with
    /// <see cref="PutVersion"/> or <see cref="PutLastCommitted"/>. A map with increments also calls <see cref="PutFull"/>.
    /// </summary>
    protected abstract void EncodePending(MonitorTransaction transaction);

    /// <summary>Called after a commit changed this service, once all services have loaded their new state.</summary>
    protected virtual void PostRefresh()
    {
    }

    /// <summary>Returns the health checks of the pending state, by code. They are stored with each commit.</summary>
    protected virtual IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth() => [];

    /// <summary>Returns the oldest version to keep, at most <see cref="LastCommitted"/>; 0 to keep all.</summary>
    protected virtual ulong TrimTo() => 0;

    /// <summary>Erases a version and its full map.</summary>
    protected virtual void Trim(MonitorTransaction transaction, ulong version)
    {
        transaction.Erase(Name, version);
        transaction.Erase(Name, FullKey(version));
    }

    /// <summary>
    /// Marks the pending state as changed, so that it is proposed. The dispatcher does this for <see cref="Prepare"/> and for
    /// command handlers. Other code, such as a tick, must call it.
    /// </summary>
    protected internal void Propose(bool immediately = false, MonitorOperation? cause = null)
    {
        if (!Monitor.IsLeader || !HasPending)
        {
            return;
        }

        _changedAt ??= Monitor.Elapsed;
        _isUrgent |= immediately || LastCommitted <= 1;
        OnChange(cause);
    }

    /// <summary>Writes the next version's value, which is an increment or a full map, and advances <c>last_committed</c>.</summary>
    protected void PutVersion(MonitorTransaction transaction, byte[] value)
    {
        var version = LastCommitted + 1;
        transaction.Put(Name, version, value);
        PutLastCommitted(transaction);
    }

    /// <summary>Advances <c>last_committed</c> without writing a value for the version.</summary>
    protected void PutLastCommitted(MonitorTransaction transaction)
    {
        if (FirstCommitted == 0)
        {
            transaction.Put(Name, FirstCommittedKey, 1);
        }

        transaction.Put(Name, LastCommittedKey, LastCommitted + 1);
    }

    /// <summary>Writes the full map of the next version, and records it as the latest full map.</summary>
    protected void PutFull(MonitorTransaction transaction, byte[] value)
    {
        var version = LastCommitted + 1;
        transaction.Put(Name, FullKey(version), value);
        transaction.Put(Name, FullKey("latest"), version);
    }

    protected internal byte[]? GetVersion(ulong version) => Store.Get(Name, version);

    protected internal byte[]? GetFull(ulong version) => Store.Get(Name, FullKey(version));

    /// <summary>Reads and decodes a version. Returns null if it is not stored.</summary>
    private protected T? FindVersion<T>(ulong version)
        where T : class, IWireType<T> =>
        GetVersion(version) is { } bytes
            ? StoreReading.Decode(Name, MonitorTransaction.Version(version), bytes, static (ref reader) => reader.Read<T>())
            : null;

    /// <exception cref="MonitorStoreException">The value is missing or cannot be decoded.</exception>
    protected T LoadVersion<T>(ulong version)
        where T : IWireType<T> =>
        Store.Load<T>(Name, MonitorTransaction.Version(version));

    /// <inheritdoc cref="LoadVersion{T}"/>
    protected T LoadFull<T>(ulong version)
        where T : IWireType<T> =>
        Store.Load<T>(Name, FullKey(version));

    /// <summary>Loads the newly committed versions from the store. Returns true if the state changed.</summary>
    /// <param name="changedKeys">Returns the keys under a prefix that the new commits changed; null if they are unknown.</param>
    internal bool Refresh(Func<string, IEnumerable<string>>? changedKeys = null)
    {
        var first = Store.GetNumber(Name, FirstCommittedKey);
        var last = Store.GetNumber(Name, LastCommittedKey);
        if (first > last || (first == 0) != (last == 0))
        {
            // In Ceph, stores grew without bound after a power loss had left such counters (Ceph PR 44511).
            throw new MonitorStoreException($"the store is inconsistent: {Name} has first_committed {first} and last_committed {last}");
        }

        if (_isLoaded && last < LastCommitted && last > 0)
        {
            _isLoaded = false; // A sync has replaced the store.
        }

        FirstCommitted = first;
        if (_isLoaded && last == LastCommitted)
        {
            return false;
        }

        _changedKeys = _isLoaded && last == LastCommitted + 1 ? changedKeys : null;
        LastCommitted = last;
        _isLoaded = true;
        UpdateFromStore();
        _changedKeys = null;
        HealthChecks = Store.Get(HealthPrefix, Name) is { } health
            ? StoreReading.Decode(HealthPrefix, Name, health, static (ref reader) => reader.Read<HealthCheckMap>()).Checks
            : Healthy;
        return true;
    }

    /// <summary>Returns the store contents for a service that starts from one full map.</summary>
    internal MonitorTransaction Seed(ulong version, byte[] full) => new MonitorTransaction()
        .Put(Name, FirstCommittedKey, version)
        .Put(Name, LastCommittedKey, version)
        .Put(Name, FullKey(version), full);

    internal void RunPostRefresh() => PostRefresh();

    /// <summary>Called on the leader when it may write again: after its recovery, and after each of this service's proposals.</summary>
    internal void BeginLeading()
    {
        CreatePending();
        HasPending = true;
        _changedAt = null;
        _isUrgent = false;
        if (LastCommitted == 0)
        {
            CreateInitial();
            Propose(immediately: true);
        }
    }

    internal void EndLeading()
    {
        _proposedFirst = 0;
        HasPending = false;
        _changedAt = null;
        _isUrgent = false;
    }

    /// <summary>
    /// Writes the pending state into the transaction. The service is not writeable again until <see cref="BeginLeading"/>.
    /// </summary>
    internal void Encode(MonitorTransaction transaction)
    {
        HasPending = false;
        _changedAt = null;
        _isUrgent = false;
        EncodePending(transaction);
        EncodeHealth(transaction);
        EncodeTrim(transaction);
    }

    private void EncodeHealth(MonitorTransaction transaction)
    {
        var checks = new SortedDictionary<string, HealthCheck>(StringComparer.Ordinal);
        foreach (var (code, check) in CheckHealth())
        {
            checks[code] = check;
        }

        var encoded = WireWriter.Encode(new HealthCheckMap(checks));
        if (!encoded.AsSpan().SequenceEqual(Store.Get(HealthPrefix, Name)))
        {
            transaction.Put(HealthPrefix, Name, encoded);
        }
    }

    internal void EncodeTrim(MonitorTransaction transaction)
    {
        if (FindTrimEnd() is not { } end)
        {
            return;
        }

        for (var version = FirstCommitted; version < end; version++)
        {
            Trim(transaction, version);
        }

        transaction.Put(Name, FirstCommittedKey, end);
        _proposedFirst = end;
    }

    private ulong? FindTrimEnd()
    {
        // A second trim from the same start could end earlier, and so move first_committed back to an erased version.
        if (FirstCommitted == 0 || _proposedFirst > FirstCommitted)
        {
            return null;
        }

        var keepFrom = Math.Min(TrimTo(), LastCommitted);
        if (keepFrom < FirstCommitted + Math.Max(1, Monitor.Config.Get(MonitorKeys.TrimMin)))
        {
            return null;
        }

        var count = Monitor.Config.Get(MonitorKeys.TrimMax) is > 0 and < MaxTrimCount and var configured ? configured : MaxTrimCount;
        return Math.Min(keepFrom, FirstCommitted + count);
    }

    private static string FullKey(ulong version) => FullKey(MonitorTransaction.Version(version));

    private static string FullKey(string version) => "full_" + version;
}
