using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>
/// Maintains the mgrmap: the active manager, the standbys, and their modules and commands. The active manager is replaced if it
/// misses its beacons. It is replaced sooner if its session closes and it does not reconnect to any monitor within
/// <c>ManagerReturnGrace</c>.
/// </summary>
public sealed class MgrService(MonitorContext monitor) : PaxosService(monitor, "mgr")
{
    private const string MetadataPrefix = "mgr_metadata";
    private const string CommandsPrefix = "mgr_command_descs";
    private const string CommandsKey = "";

    private static readonly TimeSpan BeaconPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FailoverRetryInterval = TimeSpan.FromMilliseconds(100);
    private static readonly Codec<OrderedDictionary<string, string>> MetadataCodec = Codecs.Map(Codecs.String, Codecs.String);
    private static readonly Codec<MonCommand[]> CommandsCodec = Codecs.List(Codecs.Of<MonCommand>());

    // The command table until a manager has reported its own. With it, the ceph CLI waits for a manager instead of rejecting the
    // command as unknown.
    private static readonly IReadOnlyList<MonCommand> DefaultCommands =
        [.. CommandCatalog.Manager.Declarations.Select(static command => command.ToManagerCommand())];

    private readonly BeaconClock _beacons = new();
    private readonly SortedDictionary<string, IReadOnlyDictionary<string, string>?> _pendingMetadata = new(StringComparer.Ordinal);
    private MgrMap _pending = new();
    private IReadOnlyList<MonCommand>? _pendingCommands;
    private TimeSpan _nextDigest;
    private TimeSpan? _inactiveSince;
    private TimeSpan? _checkActiveAt; // The deadline for the active manager to reconnect after it lost its session.

    public MgrMap Map { get; private set; } = new();

    /// <summary>The active manager's commands. They have the manager flag (8), so that clients send them to the manager.</summary>
    public IReadOnlyList<MonCommand> ManagerCommands { get; private set; } = DefaultCommands;

    public override IReadOnlyList<MonitorCommand> Commands => [.. MgrCommands.Of(this), .. MgrSessions.Of(this)];

    public override IReadOnlyList<MessageType> Messages => [MessageType.MgrBeacon];

    public override string DaemonKind => "mgr";

    public override IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> DaemonMetadata =>
        ((string[])[Map.ActiveName, .. Map.Standbys.Values.Select(static standby => standby.Name)])
            .Where(static name => name.Length > 0)
            .Select(name => KeyValuePair.Create(name, Metadata(name)))
            .Where(static daemon => daemon.Value.Count > 0);

    internal MonitorContext Context => Monitor;

    internal MgrMap Pending => _pending;

    internal override TimeSpan? WakeAt => IsWriteable ? _checkActiveAt : null;

    public override bool Offers(string subscription) => subscription is "mgrmap" or "mgrdigest";

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (subscription.What == "mgrdigest")
        {
            SendDigest(session);
        }
        else if (Map.Epoch > 0 && subscription.Next <= Map.Epoch)
        {
            Monitor.Deliver(session, subscription, new MMgrMap(Map), Map.Epoch);
        }
    }

    /// <summary>Returns the map of an epoch, or the newest for 0. Returns null if the epoch is not stored.</summary>
    public MgrMap? Find(ulong epoch) => epoch == 0 || epoch == Map.Epoch ? Map : FindVersion<MgrMap>(epoch);

    /// <summary>Returns the metadata that a manager reported; empty for an unknown manager.</summary>
    public IReadOnlyDictionary<string, string> Metadata(string name) =>
        Store.Get(MetadataPrefix, name) is { } bytes
            ? StoreReading.Decode(MetadataPrefix, name, bytes, static (ref r) => MetadataCodec.Read(ref r))
            : new Dictionary<string, string>();

    public override bool TryReply(MonitorOperation operation)
    {
        if (operation.Message is MMgrBeacon beacon && beacon.Fsid == Monitor.Fsid
            && operation.Session.May("mgr", CapPermissions.Execute))
        {
            return false;
        }

        Monitor.NoReply(operation);
        return true;
    }

    public override UpdateOutcome Prepare(MonitorOperation operation)
    {
        Monitor.NoReply(operation);
        var beacon = (MMgrBeacon)operation.Message;
        _beacons.MarkSeen(beacon.Gid, Monitor.Elapsed);
        var before = _pending;
        var after = MgrBeacons.Apply(_pending, beacon, Monitor.Now, out var verdict);
        if (verdict.Restarted is { } restarted)
        {
            if (!TryEndTerm(before, out var epoch))
            {
                // The OSD map is not writeable, so the old instance cannot be blocklisted. The next beacon tries again.
                return UpdateOutcome.Done;
            }

            after = after with { LastFailureOsdEpoch = epoch };
            Monitor.Log(LogLevel.Information, $"Active manager daemon {restarted} restarted");
        }

        _pending = after;

        if (verdict.Activated)
        {
            Monitor.Log(LogLevel.Information, $"Activating manager daemon {beacon.Name}");
        }
        else if (verdict.StandbyRestarted)
        {
            Monitor.Log(LogLevel.Debug, $"Standby manager daemon {beacon.Name} restarted");
        }
        else if (verdict.StandbyStarted)
        {
            Monitor.Log(LogLevel.Debug, $"Standby manager daemon {beacon.Name} started");
        }

        if (verdict.BecameAvailable)
        {
            Monitor.Log(LogLevel.Information, $"Manager daemon {beacon.Name} is now available");
        }

        if (verdict.TakesCommands)
        {
            Take([.. beacon.Commands.Select(static command => command with { Flags = command.Flags | MonCommandFlags.Manager })]);
        }

        TakeMetadata(beacon, verdict.TakesCommands);
        return ReferenceEquals(before, _pending) && _pendingMetadata.Count == 0 && _pendingCommands is null
            ? UpdateOutcome.Done
            : UpdateOutcome.AfterCommit();
    }

    /// <summary>
    /// Removes a manager from the map, on the leader. Returns false if no manager has this name or gid, and null if the caller must
    /// retry because the OSD map is not writeable.
    /// </summary>
    internal bool? Fail(string who)
    {
        var gid = who switch
        {
            "" => _pending.ActiveGid,
            _ when ulong.TryParse(who, out var number) => number,
            _ when who == _pending.ActiveName => _pending.ActiveGid,
            _ => _pending.Standbys.Values.FirstOrDefault(standby => standby.Name == who)?.Gid ?? 0,
        };
        if (gid == 0)
        {
            return false;
        }

        if (gid == _pending.ActiveGid)
        {
            return DropActive() ? true : null;
        }

        if (!_pending.Standbys.TryGetValue(gid, out var dropped))
        {
            return false;
        }

        DropStandby(dropped);
        return true;
    }

    /// <summary>
    /// Returns null if a change from this manager term may be made, and otherwise the command's outcome. While the term's end is
    /// only pending, the command is retried and not rejected, because an election could discard that failover.
    /// </summary>
    internal CommandOutcome? Fence(ManagerTerm term)
    {
        if (ManagerTerm.Of(_pending) == term)
        {
            return null;
        }

        return ManagerTerm.Of(Map) == term ? CommandOutcome.Retry : CommandOutcome.Reply(ManagerTerm.Ended);
    }

    internal void Change(MgrMap map)
    {
        _pending = map;
        Propose();
    }

    internal void SessionChanged(ulong gid, bool isOpen)
    {
        _beacons.SessionChanged(gid, isOpen, Monitor.Elapsed);
        if (!isOpen && gid == _pending.ActiveGid)
        {
            _checkActiveAt = Monitor.Elapsed + Monitor.Options.ManagerReturnGrace;
        }
    }

    public override void OnSessionEnd(MonitorSession session) => MgrSessions.Report(this, session, isOpen: false);

    public override void OnSessionStart(MonitorSession session) => MgrSessions.Report(this, session, isOpen: true);

    public override void OnActive()
    {
        _nextDigest = TimeSpan.Zero;
        _inactiveSince = null;
        if (Monitor.IsLeader)
        {
            // Restart the timeouts, because beacons may have been lost during the election.
            _beacons.Restart(Monitor.Elapsed);
        }
    }

    public override void OnRestart()
    {
        _beacons.Forget();
        _checkActiveAt = null;
    }

    public override void Tick()
    {
        if (Monitor.IsInQuorum && Monitor.Elapsed >= _nextDigest)
        {
            _nextDigest = Monitor.Elapsed + Monitor.Options.DigestPeriod;
            Monitor.UpdateSubscribers(this, static what => what == "mgrdigest");
        }

        if (!IsWriteable)
        {
            return;
        }

        if (AlwaysOnModules.NeedUpdate(_pending, Metadata))
        {
            Change(_pending with { AlwaysOnModules = AlwaysOnModules.ByRelease });
        }

        _checkActiveAt = _checkActiveAt <= Monitor.Elapsed ? null : _checkActiveAt;
        _beacons.Tick(Monitor.Elapsed, Monitor.Options.ManagerBeaconGrace - BeaconPeriod);
        foreach (var standby in _pending.Standbys.Values.ToList())
        {
            if (_beacons.Since(standby.Gid, Monitor.Elapsed) > Monitor.Options.ManagerBeaconGrace)
            {
                Monitor.Log(
                    LogLevel.Information,
                    $"Manager daemon {standby.Name} is unresponsive. No beacon for {Seconds(standby.Gid)} seconds; dropping standby");
                DropStandby(standby);
            }
        }

        if (_pending.ActiveGid != 0)
        {
            CheckActive();
        }
        else if (_pending.Standbys.Count > 0)
        {
            Promote();
        }

        ProposeIfHealthChanged();
    }

    protected override void UpdateFromStore()
    {
        Map = LastCommitted > 0 ? LoadVersion<MgrMap>(LastCommitted) : Map;
        ManagerCommands = Store.Get(CommandsPrefix, CommandsKey) is { } bytes
            ? StoreReading.Decode(CommandsPrefix, CommandsKey, bytes, static (ref r) => CommandsCodec.Read(ref r))
            : DefaultCommands;
    }

    protected override void PostRefresh() => Monitor.UpdateSubscribers(this, static what => what == "mgrmap");

    protected override void CreatePending()
    {
        _pending = Map;
        _pendingMetadata.Clear();
        _pendingCommands = null;
    }

    protected override void CreateInitial() => _pending = new MgrMap
    {
        Modules = Monitor.Config.Get(MonitorKeys.InitialModules),
        AlwaysOnModules = AlwaysOnModules.ByRelease,
    };

    protected override void EncodePending(MonitorTransaction transaction)
    {
        _pending = _pending with { Epoch = (uint)LastCommitted + 1 };
        PutVersion(transaction, WireWriter.Encode(_pending));
        foreach (var (name, metadata) in _pendingMetadata)
        {
            if (metadata is null)
            {
                transaction.Erase(MetadataPrefix, name);
                continue;
            }

            var writer = new WireWriter();
            MetadataCodec.Write(writer, new(metadata.OrderBy(static pair => pair.Key, StringComparer.Ordinal)));
            transaction.Put(MetadataPrefix, name, writer.ToArray());
        }

        if (_pendingCommands is { } commands)
        {
            var writer = new WireWriter();
            CommandsCodec.Write(writer, [.. commands]);
            transaction.Put(CommandsPrefix, CommandsKey, writer.ToArray());
        }
    }

    protected override ulong TrimTo() =>
        LastCommitted > Monitor.Options.MapVersionsKept ? LastCommitted - Monitor.Options.MapVersionsKept : 0;

    protected override IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth() =>
        MgrHealth.Check(_pending, HasOsds(), InactiveFor(), Age(), Monitor.Options);

    private bool HasOsds() => Monitor.Services.OfType<OsdMapService>().FirstOrDefault()?.Map is { } map
        && Enumerable.Range(0, map.Client.MaxOsd).Any(map.Exists);

    private TimeSpan InactiveFor() => _inactiveSince is { } since ? Monitor.Elapsed - since : TimeSpan.Zero;

    private TimeSpan Age() =>
        Monitor.MonMap.Created.IsZero ? TimeSpan.MaxValue : Monitor.Now.ToTimeSpan() - Monitor.MonMap.Created.ToTimeSpan();

    private void CheckActive()
    {
        var gid = _pending.ActiveGid;
        if (_beacons.Since(gid, Monitor.Elapsed) > Monitor.Options.ManagerBeaconGrace)
        {
            DropActive($"Manager daemon {_pending.ActiveName} is unresponsive, replacing it with standby daemon {NextName()}");
        }
        else if (_beacons.LostFor(gid, Monitor.Elapsed) >= Monitor.Options.ManagerReturnGrace && _pending.Standbys.Count > 0
            && !DropActive($"Manager daemon {_pending.ActiveName} has closed its session, replacing it with standby daemon {NextName()}"))
        {
            _checkActiveAt = Monitor.Elapsed + FailoverRetryInterval;
        }
    }

    private void ProposeIfHealthChanged()
    {
        if (_pending.ActiveGid != 0 && _pending.Available)
        {
            _inactiveSince = null;
        }
        else
        {
            _inactiveSince ??= Monitor.Elapsed;
        }

        var checks = CheckHealth().ToDictionary();
        if (checks.Count != HealthChecks.Count
            || checks.Any(check => !HealthChecks.TryGetValue(check.Key, out var known) || known.Severity != check.Value.Severity))
        {
            Propose();
        }
    }

    /// <summary>
    /// Removes the active manager and promotes a standby. Returns false if the OSD map is not writeable, because the blocklist
    /// entry must be committed together with the failover.
    /// </summary>
    private bool DropActive(string reason = "")
    {
        if (!TryEndTerm(_pending, out var epoch))
        {
            return false;
        }

        if (reason.Length > 0)
        {
            Monitor.Log(LogLevel.Information, reason);
        }

        _beacons.Forget(_pending.ActiveGid);
        _pendingMetadata[_pending.ActiveName] = null;
        _pending = MgrBeacons.WithoutActive(_pending, Monitor.Now) with { LastFailureOsdEpoch = epoch };
        Promote();
        Propose(immediately: true);
        _nextDigest = TimeSpan.Zero;
        return true;
    }

    private bool TryEndTerm(MgrMap dropped, out uint epoch)
    {
        // A change that was accepted from this manager must not be committed after its successor is activated.
        foreach (var service in Monitor.PaxosServices.Where(static service => service is { IsPaced: true, ProposeAt: not null }))
        {
            service.Propose(immediately: true);
        }

        epoch = dropped.LastFailureOsdEpoch;
        var addresses =
            dropped.ActiveAddresses.Addresses.Count > 0 ? [dropped.ActiveAddresses, .. dropped.ClientAddresses] : dropped.ClientAddresses;
        if (addresses.Count == 0 || Monitor.Blocklist is not { } blocklist)
        {
            return true;
        }

        if (blocklist(addresses, Monitor.Config.Get(MonitorKeys.ManagerBlocklistTime)) is not { } known)
        {
            return false;
        }

        epoch = known;
        return true;
    }

    private void DropStandby(MgrStandby standby)
    {
        _beacons.Forget(standby.Gid);
        _pendingMetadata[standby.Name] = null;
        _pending = MgrBeacons.WithoutStandby(_pending, standby.Gid);
        Propose(immediately: true);
    }

    private void Promote()
    {
        if (_pending.Standbys.Count == 0 || MgrBeacons.IsDown(_pending))
        {
            return;
        }

        _pending = MgrBeacons.Promote(_pending, Monitor.Now);
        _beacons.MarkSeen(_pending.ActiveGid, Monitor.Elapsed);
        Monitor.Log(LogLevel.Information, $"Activating manager daemon {_pending.ActiveName}");
        Propose(immediately: true);
    }

    private string NextName() =>
        _pending.Standbys.Count == 0 ? "(none)" : _pending.Standbys.OrderBy(static standby => standby.Key).First().Value.Name;

    private string Seconds(ulong gid) =>
        ((long)_beacons.Since(gid, Monitor.Elapsed).TotalSeconds).ToString(System.Globalization.CultureInfo.InvariantCulture);

    private void Take(IReadOnlyList<MonCommand> commands)
    {
        // A manager resends a changed table in case a beacon was lost, so ignore a repeat.
        if (!commands.SequenceEqual(_pendingCommands ?? ManagerCommands))
        {
            _pendingCommands = commands;
        }
    }

    private void TakeMetadata(MMgrBeacon beacon, bool tookCommands)
    {
        var known = _pendingMetadata.GetValueOrDefault(beacon.Name) ?? Metadata(beacon.Name);
        var metadata = new Dictionary<string, string>(beacon.Metadata);

        // The manager reads this key back to confirm that its command table was stored, so it changes only together with the table.
        const string Key = CommandDescriptions.VersionKey;
        if (!tookCommands && metadata.Remove(Key) && known.TryGetValue(Key, out var version))
        {
            metadata[Key] = version;
        }

        if (metadata.Count > 0 && (known.Count != metadata.Count || metadata.Any(pair => known.GetValueOrDefault(pair.Key) != pair.Value)))
        {
            _pendingMetadata[beacon.Name] = metadata;
        }
    }

    private void SendDigest(MonitorSession session)
    {
        if (Monitor.IsInQuorum)
        {
            Monitor.Send(session, new MMgrDigest(MonitorStatus.Json(Monitor), MonitorStatus.HealthJson(Monitor)));
        }
    }
}
