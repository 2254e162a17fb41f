using MgrPlatform.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Services;

/// <summary>
/// One of the things that the monitors agree on: a map, the log, the keys … A service holds the committed state, which every member has,
/// and at the leader a pending state, in which the changes of the next version gather. Its life:
/// <code>
/// at every member, after each commit   UpdateFromStore (all services), then PostRefresh (all services)
/// a new leader                         CreatePending, and CreateInitial if nothing was ever committed
/// a message or command                 TryReply anywhere; else at the leader Prepare changes the pending state
/// at the end of the step               EncodePending writes the next version into one transaction with all other services that wait
/// committed                            UpdateFromStore, waiting requests get replies, CreatePending
/// an election instead                  the pending state is thrown away; waiting requests are retried at the new leader
/// </code>
/// Versions are stored under the service's name: <c>first_committed</c>, <c>last_committed</c>, one key a version, <c>full_N</c> for whole
/// maps. Called by one loop only; must not keep anything between calls that is not state of these two kinds.
/// </summary>
public abstract class PaxosService(MonitorContext monitor, string name) : MonitorService(monitor)
{
    private const string FirstCommittedKey = "first_committed";
    private const string LastCommittedKey = "last_committed";
    private const string HealthPrefix = "health";
    private const ulong MinTrimCount = 250;
    private const ulong MaxTrimCount = 500;

    private static readonly IReadOnlyDictionary<string, HealthCheck> Healthy = new SortedDictionary<string, HealthCheck>();
    private TimeSpan? _changedAt;
    private bool _isUrgent;
    private Func<string, IEnumerable<string>>? _changedKeys;
    private bool _isLoaded;

    /// <summary>Ceph's prefix in the store: <c>osdmap</c>, <c>mdsmap</c>, <c>logm</c> …</summary>
    public string Name { get; } = name;

    public ulong FirstCommitted { get; private set; }

    public ulong LastCommitted { get; private set; }

    /// <summary>The health checks that the leader stored with the last commit of this service.</summary>
    public IReadOnlyDictionary<string, HealthCheck> HealthChecks { get; private set; } = Healthy;

    /// <summary>Whether we lead and may change the pending state now.</summary>
    public bool IsWriteable => Monitor.IsWriteable && HasPending;

    internal bool HasPending { get; private set; }

    /// <summary>When the pending state should be proposed, on the steady clock; null when it has no changes.</summary>
    internal TimeSpan? ProposeAt => _changedAt is not { } first ? null : _isUrgent ? first : DueAfter(first);

    /// <summary>Its versions are so costly that the proposals of other services do not take its changes along.</summary>
    internal virtual bool IsPaced => false;

    protected IMonitorStore Store => Monitor.Store;

    /// <summary>The kind of daemon that this service keeps metadata of: <c>mon</c>, <c>osd</c> …; empty for none.</summary>
    public virtual string DaemonKind => "";

    /// <summary>What those daemons said of themselves, by their names, for <c>versions</c> and <c>node ls</c>.</summary>
    public virtual IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata => [];

    /// <summary><see cref="DaemonMetadata"/> as it is now, for any thread to enumerate.</summary>
    internal virtual IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> SnapshotDaemonMetadata() => [.. DaemonMetadata];

    /// <summary>Takes a message into the pending state. At the leader, while there is one.</summary>
    public virtual UpdateOutcome Prepare(MonitorOperation operation) => UpdateOutcome.Done;

    /// <summary>
    /// A message that was committed with an <see cref="UpdateOutcome.Reply"/> has come again: this is the answer. At the leader.
    /// </summary>
    public virtual void ReplyAgain(MonitorOperation operation, CommandResult reply)
    {
    }

    /// <summary>When to propose a pending state that was first changed at this time.</summary>
    protected virtual TimeSpan DueAfter(TimeSpan firstChange) => firstChange;

    /// <summary>The pending state has changed, because of this request if there is one.</summary>
    protected virtual void OnChange(MonitorOperation? cause)
    {
    }

    /// <summary>During <see cref="UpdateFromStore"/>: the keys that the new version wrote or erased; null if unknown.</summary>
    protected IEnumerable<string>? ChangedKeys(string prefix) => _changedKeys?.Invoke(prefix);

    /// <summary>Reads the committed state up to <see cref="LastCommitted"/>.</summary>
    protected abstract void UpdateFromStore();

    /// <summary>Recreates the pending state from the committed state.</summary>
    protected abstract void CreatePending();

    /// <summary>Fills the pending state of a cluster that has no version of this service yet.</summary>
    protected virtual void CreateInitial()
    {
    }

    /// <summary>
    /// Writes the pending state as version <see cref="LastCommitted"/> + 1, with <see cref="PutVersion"/> (which counts it) and, for a map
    /// with increments, <see cref="PutFull"/>.
    /// </summary>
    protected abstract void EncodePending(MonitorTransaction transaction);

    /// <summary>After all services were refreshed: react to what has changed.</summary>
    protected virtual void PostRefresh()
    {
    }

    /// <summary>What is wrong, by code; stored with each commit.</summary>
    protected virtual IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth() => [];

    /// <summary>The first version to keep, at most <see cref="LastCommitted"/>; 0 for all of them.</summary>
    protected virtual ulong TrimTo() => 0;

    /// <summary>Erases a version and what belongs to it.</summary>
    protected virtual void Trim(MonitorTransaction transaction, ulong version)
    {
        transaction.Erase(Name, version);
        transaction.Erase(Name, FullKey(version));
    }

    /// <summary>
    /// The pending state has changes that are to be committed. Prepare and command handlers need not call it; ticks must.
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

    /// <summary>Writes a version, increment or whole, and makes it the last one.</summary>
    protected void PutVersion(MonitorTransaction transaction, byte[] value)
    {
        var version = LastCommitted + 1;
        transaction.Put(Name, version, value);
        PutLastCommitted(transaction);
    }

    /// <summary>For a service whose versions have no value of their own.</summary>
    protected void PutLastCommitted(MonitorTransaction transaction)
    {
        if (FirstCommitted == 0)
        {
            transaction.Put(Name, FirstCommittedKey, 1);
        }

        transaction.Put(Name, LastCommittedKey, LastCommitted + 1);
    }

    /// <summary>Writes the whole map of the version that is being written, and that it is the latest whole one.</summary>
    protected void PutFull(MonitorTransaction transaction, byte[] value)
    {
        var version = LastCommitted + 1;
        transaction.Put(Name, FullKey(version), value);
        transaction.Put(Name, FullKey("latest"), version);
    }

    protected internal byte[]? GetVersion(ulong version) => Store.Get(Name, version);

    protected internal byte[]? GetFull(ulong version) => Store.Get(Name, FullKey(version));

    /// <exception cref="MonitorStoreException">It is not there, or not whole.</exception>
    protected T LoadVersion<T>(ulong version)
        where T : IWireType<T> =>
        Store.Load<T>(Name, MonitorTransaction.Version(version));

    /// <inheritdoc cref="LoadVersion{T}"/>
    protected T LoadFull<T>(ulong version)
        where T : IWireType<T> =>
        Store.Load<T>(Name, FullKey(version));

    /// <summary>Takes the newest committed versions from the store. True when there were any.</summary>
    /// <param name="changedKeys">By prefix, the keys of the commits that are being announced, if they are known.</param>
    internal bool Refresh(Func<string, IEnumerable<string>>? changedKeys = null)
    {
        var first = Store.GetNumber(Name, FirstCommittedKey);
        var last = Store.GetNumber(Name, LastCommittedKey);
        if (first > last || (first == 0) != (last == 0))
        {
            // Ceph stores grew without bound after a power loss had left such counters (PR 44511).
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

    /// <summary>The store content of a service that starts from one full map.</summary>
    internal MonitorTransaction Seed(ulong version, byte[] full) => new MonitorTransaction()
        .Put(Name, FirstCommittedKey, version)
        .Put(Name, LastCommittedKey, version)
        .Put(Name, FullKey(version), full);

    internal void RunPostRefresh() => PostRefresh();

    /// <summary>We lead, and what earlier leaders left is committed.</summary>
    internal void BeginLeading()
    {
        CreatePending();
        HasPending = true;
        (_changedAt, _isUrgent) = (null, false);
        if (LastCommitted == 0)
        {
            CreateInitial();
            Propose(immediately: true);
        }
    }

    internal void EndLeading()
    {
        HasPending = false;
        (_changedAt, _isUrgent) = (null, false);
    }

    /// <summary>Writes the pending state, which must not be changed afterwards.</summary>
    internal void Encode(MonitorTransaction transaction)
    {
        HasPending = false;
        (_changedAt, _isUrgent) = (null, false);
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

    private void EncodeTrim(MonitorTransaction transaction)
    {
        var keepFrom = Math.Min(TrimTo(), LastCommitted);
        if (FirstCommitted == 0 || keepFrom < FirstCommitted + MinTrimCount)
        {
            return;
        }

        var end = Math.Min(keepFrom, FirstCommitted + MaxTrimCount);
        for (var version = FirstCommitted; version < end; version++)
        {
            Trim(transaction, version);
        }

        transaction.Put(Name, FirstCommittedKey, end);
    }

    private static string FullKey(ulong version) => FullKey(MonitorTransaction.Version(version));

    private static string FullKey(string version) => "full_" + version;
}
