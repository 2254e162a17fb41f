using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>
/// The cluster's health: the checks of all services, the checks of the monitors themselves (quorum, clock skew, disk space), and
/// the operator's mutes.
/// </summary>
public sealed class HealthService(MonitorContext monitor) : PaxosService(monitor, "health")
{
    private const string MutesKey = "mutes";
    private const string LeaderKey = "leader";

    private static readonly Codec<OrderedDictionary<string, HealthMute>> MutesCodec = Codecs.Map(Codecs.String, Codecs.Of<HealthMute>());

    /// <summary>How long a new manager may take to hear from the OSDs and to start its modules.</summary>
    private static readonly TimeSpan ManagerStartGrace = TimeSpan.FromMinutes(2);

    /// <summary>The muted checks that a manager has raised. Every monitor tracks them, so that they survive an election.</summary>
    private readonly HashSet<string> _mutedManagerChecks = new(StringComparer.Ordinal);

    private readonly VersionCheck _versions = new(monitor);
    private readonly SortedDictionary<string, HealthMute> _pendingMutes = new(StringComparer.Ordinal);
    private IReadOnlyDictionary<string, HealthCheck> _leaderChecks = new SortedDictionary<string, HealthCheck>();
    private SortedDictionary<string, string> _logged = new(StringComparer.Ordinal);
    private string? _loggedStatus;
    private MemberReport _own = new(StoreSpace.Unknown, default, 0);

    /// <summary>On the leader: the latest report of each quorum member, by name.</summary>
    private readonly SortedDictionary<string, MemberReport> _members = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, HealthMute> Mutes { get; private set; } = new SortedDictionary<string, HealthMute>();

    public override IReadOnlyList<MonitorCommand> Commands => [.. HealthCommands.Of(this), .. MemberReport.Of(Monitor, _members)];

    internal SlowDisk Disk { get; } = new(monitor);

    internal MonitorContext Context => Monitor;

    internal SortedDictionary<string, HealthMute> PendingMutes => _pendingMutes;

    /// <summary>Returns all checks by code, including muted ones.</summary>
    public SortedDictionary<string, HealthCheck> Checks()
    {
        var all = new SortedDictionary<string, HealthCheck>(_leaderChecks.ToDictionary(), StringComparer.Ordinal);
        foreach (var (code, check) in Monitor.PaxosServices.Where(service => service != this)
            .SelectMany(static service => service.HealthChecks))
        {
            // Both the monitors and the manager raise SLOW_OPS. The checks are merged, so that neither hides the other.
            all[code] = all.TryGetValue(code, out var other)
                ? check with { Detail = [.. check.Detail, .. other.Detail], Count = check.Count + other.Count }
                : check;
        }

        HealthSwitches.Apply(all, Monitor.Config);
        return all;
    }

    /// <summary>Returns the highest severity of the checks that are not muted.</summary>
    public HealthSeverity Status() =>
        Checks().Where(check => !Mutes.ContainsKey(check.Key)).Select(static check => check.Value.Severity)
            .DefaultIfEmpty(HealthSeverity.Ok).Min();

    internal void MutesChanged() => Propose();

    /// <summary>Records the driver's periodic measurement of the store and its disk, and reports it to the leader.</summary>
    internal void Measured(StoreSpace space)
    {
        _own = _own with { Space = space, Slow = SlowOperations.Of(Monitor) };
        Report();
    }

    /// <summary>On the leader: whether a member has reported clients that predate <c>aes256k</c>, or has not reported yet.</summary>
    internal bool MayHaveOldClients(string member) => _members.GetValueOrDefault(member)?.HasOldClients ?? true;

    public override void OnActive() => Report();

    public override void OnRestart() => _members.Clear();

    public override void Tick()
    {
        // A change in the age of slow ops alone waits for the next measurement, because each change of a check costs a commit and a
        // log entry.
        var slow = SlowOperations.Of(Monitor);
        if (slow.Count != _own.Slow.Count || Disk.SyncMilliseconds != _own.SlowSyncMilliseconds || HasOldClients() != _own.HasOldClients)
        {
            _own = _own with { Slow = slow };
            Report();
        }

        _mutedManagerChecks.UnionWith(Monitor.Service<MgrStatService>().HealthChecks.Keys);
        _mutedManagerChecks.RemoveWhere(code => !Mutes.ContainsKey(code));
        if (!IsWriteable)
        {
            return;
        }

        var own = OwnChecks();
        if (TrimMutes() || !IsSame(own, _leaderChecks))
        {
            Propose();
        }

        LogChanges(own);
    }

    protected override void UpdateFromStore()
    {
        Mutes = Store.Get(Name, MutesKey) is { } mutes
            ? StoreReading.Decode(Name, MutesKey, mutes, static (ref r) => MutesCodec.Read(ref r))
            : Mutes;
        _leaderChecks = Store.Get(Name, LeaderKey) is { } checks
            ? StoreReading.Decode(Name, LeaderKey, checks, static (ref r) => r.Read<HealthCheckMap>()).Checks
            : _leaderChecks;
    }

    protected override void CreatePending()
    {
        _pendingMutes.Clear();
        foreach (var (code, mute) in Mutes)
        {
            _pendingMutes[code] = mute;
        }
    }

    protected override void EncodePending(MonitorTransaction transaction)
    {
        var writer = new WireWriter();
        writer.WriteMap(_pendingMutes, Codecs.String, Codecs.Of<HealthMute>());
        transaction.Put(Name, MutesKey, writer.ToArray());
        transaction.Put(Name, LeaderKey, WireWriter.Encode(
            new HealthCheckMap(OwnChecks())));
        PutLastCommitted(transaction);
    }

    /// <summary>
    /// Clears expired mutes. A mute that is not sticky is also cleared when its check is gone, when the check's count exceeds its
    /// lowest value since the mute, or, for a check without a count, when its summary changes.
    /// </summary>
    private bool TrimMutes()
    {
        var checks = Checks();
        var isChanged = false;
        foreach (var mute in _pendingMutes.Values.ToList())
        {
            var check = checks.GetValueOrDefault(mute.Code);
            if (ReasonToClear(mute, check) is { } reason)
            {
                _pendingMutes.Remove(mute.Code);
                Monitor.Log(LogLevel.Information, $"Health alert mute {mute.Code} cleared ({reason})");
                isChanged = true;
            }
            else if (!mute.Sticky && !AwaitsManager(mute) && check!.Count < mute.Count)
            {
                _pendingMutes[mute.Code] = mute with { Count = check.Count };
                isChanged = true;
            }
        }

        return isChanged;
    }

    /// <summary>The first reports of a new manager lack checks, or count too little, although nothing has improved.</summary>
    private bool AwaitsManager(HealthMute mute) => _mutedManagerChecks.Contains(mute.Code)
        && Monitor.Now.ToTimeSpan() - Monitor.Service<MgrService>().Map.ActiveChange.ToTimeSpan() < ManagerStartGrace;

    private string? ReasonToClear(HealthMute mute, HealthCheck? check)
    {
        if (!mute.Until.IsZero && mute.Until <= Monitor.Now)
        {
            return $"passed TTL {mute.Until}";
        }

        if (mute.Sticky)
        {
            return null;
        }

        if (check is null)
        {
            return AwaitsManager(mute) ? null : "health alert cleared";
        }

        if (mute.Count > 0)
        {
            return check.Count > mute.Count ? $"count increased from {mute.Count} to {check.Count}" : null;
        }

        return check.Summary != mute.Summary ? "summary changed" : null;
    }

    private bool HasOldClients() => Monitor.Sessions.Any(Auth.OldCephxPeers.IsOldClient);

    private void Report()
    {
        _own = _own with { HasOldClients = HasOldClients(), SlowSyncMilliseconds = Disk.SyncMilliseconds };
        if (Monitor.IsLeader)
        {
            _members[Monitor.Name] = _own;
        }
        else if (Monitor.LeaderName is { } leader)
        {
            Monitor.SendToMonitor(leader, _own.ToCommand(Monitor));
        }
    }

    private SortedDictionary<string, HealthCheck> OwnChecks() =>
        MonitorChecks.Of(Monitor, _members, Monitor.Service<TimeCheck.TimeCheckService>(), _versions, _leaderChecks);

    private void LogChanges(SortedDictionary<string, HealthCheck> own)
    {
        var checks = Checks();
        var now = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (code, check) in checks)
        {
            now[code] = check.Summary;
            if (ReferenceEquals(check, _leaderChecks.GetValueOrDefault(code)) && !own.ContainsKey(code))
            {
                continue; // Its cause is gone, as when a monitor that was down now leads. The next commit clears it.
            }

            if (!_logged.TryGetValue(code, out var before))
            {
                Monitor.Log(Level(check), $"Health check failed: {check.Summary} ({code})");
            }
            else if (before != check.Summary)
            {
                Monitor.Log(Level(check), $"Health check update: {check.Summary} ({code})");
            }
        }

        foreach (var (code, summary) in _logged.Where(logged => !checks.ContainsKey(logged.Key)))
        {
            Monitor.Log(LogLevel.Information, $"Health check cleared: {code} (was: {summary})");
        }

        var status = HealthText.Name(Status());
        if (_loggedStatus is not null && _loggedStatus != status && status == HealthText.Name(HealthSeverity.Ok))
        {
            Monitor.Log(LogLevel.Information, "Cluster is now healthy");
        }

        _logged = now;
        _loggedStatus = status;
    }

    private static LogLevel Level(HealthCheck check) => check.Severity == HealthSeverity.Error ? LogLevel.Error : LogLevel.Warning;

    private static bool IsSame(SortedDictionary<string, HealthCheck> left, IReadOnlyDictionary<string, HealthCheck> right) =>
        left.Count == right.Count && left.All(check =>
            right.TryGetValue(check.Key, out var other) && other.Severity == check.Value.Severity && other.Summary == check.Value.Summary
            && other.Count == check.Value.Count && other.Detail.SequenceEqual(check.Value.Detail));
}
