using System.Collections.ObjectModel;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>
/// Builds the next mgrmap from beacons, timeouts and commands. It has no committed map, because a decision that is based on one would
/// ignore the earlier changes of the same proposal.
/// </summary>
internal sealed class MgrWriter(
    MonitorContext monitor, PaxosService owner, Func<string, IReadOnlyDictionary<string, string>> storedMetadata)
{
    private static readonly TimeSpan BeaconPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FailoverRetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly BeaconClock _beacons = new(() => monitor.Options.ManagerBeaconGrace);
    private readonly SortedDictionary<string, IReadOnlyDictionary<string, string>?> _metadataChanges = new(StringComparer.Ordinal);
    private IReadOnlyList<MonCommand> _commands = [];

    public MgrMap Pending { get; private set; } = new();

    /// <summary>The metadata to store, by manager name. Null removes it.</summary>
    public IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>?> MetadataChanges => _metadataChanges;

    /// <summary>The command table to store; null if it is unchanged.</summary>
    public IReadOnlyList<MonCommand>? NewCommands { get; private set; }

    /// <summary>The deadline for the active manager to reconnect after it lost its session.</summary>
    public TimeSpan? CheckActiveAt { get; private set; }

    public Release Release => monitor.Version.Release;

    public PointRelease Version => monitor.Version.PointRelease;

    public void Begin(MgrMap map, IReadOnlyList<MonCommand> commands)
    {
        Pending = map;
        _commands = commands;
        _metadataChanges.Clear();
        NewCommands = null;
    }

    public void OnLeading() => _beacons.OnLeading(monitor.Elapsed);

    public void OnElection()
    {
        _beacons.OnElection(monitor.Elapsed);
        CheckActiveAt = null;
    }

    public UpdateOutcome Apply(MMgrBeacon beacon)
    {
        _beacons.MarkSeen(beacon.Gid, monitor.Elapsed);
        var before = Pending;
        var after = MgrBeacons.Apply(Pending, beacon, monitor.Now, out var verdict);
        if (verdict.Restarted is { } restarted)
        {
            if (!TryEndTerm(before, out var epoch))
            {
                // The OSD map is not writeable, so the old instance cannot be blocklisted. The next beacon tries again.
                return UpdateOutcome.Done;
            }

            after = after with { LastFailureOsdEpoch = epoch };
            monitor.Log(LogLevel.Information, $"Active manager daemon {restarted} restarted");
        }

        Pending = after;

        if (verdict.Activated)
        {
            monitor.Log(LogLevel.Information, $"Activating manager daemon {beacon.Name}");
        }
        else if (verdict.StandbyRestarted)
        {
            monitor.Log(LogLevel.Debug, $"Standby manager daemon {beacon.Name} restarted");
        }
        else if (verdict.StandbyStarted)
        {
            monitor.Log(LogLevel.Debug, $"Standby manager daemon {beacon.Name} started");
        }

        if (verdict.BecameAvailable)
        {
            monitor.Log(LogLevel.Information, $"Manager daemon {beacon.Name} is now available");
        }

        if (verdict.TakesCommands)
        {
            Take([.. beacon.Commands.Select(static command => command with { Flags = command.Flags | MonCommandFlags.Manager })]);
        }

        TakeMetadata(beacon, verdict.TakesCommands);
        return ReferenceEquals(before, Pending) && _metadataChanges.Count == 0 && NewCommands is null
            ? UpdateOutcome.Done
            : UpdateOutcome.AfterCommit();
    }

    /// <summary>
    /// Removes a manager from the map, on the leader. Returns false if no manager has this name or gid, and null if the caller must
    /// retry because the OSD map is not writeable.
    /// </summary>
    public bool? Fail(string who)
    {
        var gid = who switch
        {
            "" => Pending.ActiveGid,
            _ when ulong.TryParse(who, out var number) => number,
            _ when who == Pending.ActiveName => Pending.ActiveGid,
            _ => Pending.Standbys.Values.FirstOrDefault(standby => standby.Name == who)?.Gid ?? 0,
        };
        if (gid == 0)
        {
            return false;
        }

        if (gid == Pending.ActiveGid)
        {
            return DropActive() ? true : null;
        }

        if (!Pending.Standbys.TryGetValue(gid, out var dropped))
        {
            return false;
        }

        DropStandby(dropped);
        return true;
    }

    public void Change(MgrMap map)
    {
        Pending = map;
        owner.Propose();
    }

    public void SessionChanged(ulong gid, bool isOpen)
    {
        _beacons.SessionChanged(gid, isOpen, monitor.Elapsed);
        if (!isOpen && gid != Pending.ActiveGid && !Pending.Standbys.ContainsKey(gid))
        {
            _beacons.Forget(gid); // The clients of a manager's modules authenticate under its name too, but with other global IDs.
        }

        if (!isOpen && gid == Pending.ActiveGid)
        {
            CheckActiveAt = monitor.Elapsed + monitor.Options.ManagerReturnGrace;
        }
    }

    public void Tick()
    {
        if (AlwaysOnModules.NeedUpdate(Pending, Metadata))
        {
            Change(Pending with { AlwaysOnModules = AlwaysOnModules.ByRelease });
        }

        CheckActiveAt = CheckActiveAt <= monitor.Elapsed ? null : CheckActiveAt;
        _beacons.Tick(monitor.Elapsed, monitor.Options.ManagerBeaconGrace - BeaconPeriod);
        foreach (var standby in Pending.Standbys.Values.ToList())
        {
            if (_beacons.Since(standby.Gid, monitor.Elapsed) > monitor.Options.ManagerBeaconGrace)
            {
                monitor.Log(
                    LogLevel.Information,
                    $"Manager daemon {standby.Name} is unresponsive. No beacon for {Seconds(standby.Gid)} seconds; dropping standby");
                DropStandby(standby);
            }
        }

        if (Pending.ActiveGid != 0)
        {
            CheckActive();
        }
        else if (Pending.Standbys.Count > 0)
        {
            Promote();
        }
    }

    private void CheckActive()
    {
        var gid = Pending.ActiveGid;
        if (_beacons.Since(gid, monitor.Elapsed) > monitor.Options.ManagerBeaconGrace)
        {
            DropActive($"Manager daemon {Pending.ActiveName} is unresponsive, replacing it with standby daemon {NextName()}");
        }
        else if (_beacons.LostFor(gid, monitor.Elapsed) >= monitor.Options.ManagerReturnGrace
            && Pending.Standbys.Keys.Any(_beacons.HasSession)
            && !DropActive($"Manager daemon {Pending.ActiveName} has closed its session, replacing it with standby daemon {NextName()}"))
        {
            CheckActiveAt = monitor.Elapsed + FailoverRetryInterval;
        }
    }

    /// <summary>
    /// Removes the active manager and promotes a standby. Returns false if the OSD map is not writeable, because the blocklist
    /// entry must be committed together with the failover.
    /// </summary>
    private bool DropActive(string reason = "")
    {
        if (!TryEndTerm(Pending, out var epoch))
        {
            return false;
        }

        if (reason.Length > 0)
        {
            monitor.Log(LogLevel.Information, reason);
        }

        _beacons.Forget(Pending.ActiveGid);
        _metadataChanges[Pending.ActiveName] = null;
        Pending = MgrBeacons.WithoutActive(Pending, monitor.Now) with { LastFailureOsdEpoch = epoch };
        Promote();
        owner.Propose(immediately: true);
        return true;
    }

    private bool TryEndTerm(MgrMap dropped, out uint epoch)
    {
        // A change that was accepted from this manager must not be committed after its successor is activated.
        foreach (var service in monitor.PaxosServices.Where(static service => service is { IsPaced: true, ProposeAt: not null }))
        {
            service.Propose(immediately: true);
        }

        epoch = dropped.LastFailureOsdEpoch;
        var addresses =
            dropped.ActiveAddresses.Addresses.Count > 0 ? [dropped.ActiveAddresses, .. dropped.ClientAddresses] : dropped.ClientAddresses;
        if (addresses.Count == 0 || monitor.Blocklist is not { } blocklist)
        {
            return true;
        }

        if (blocklist(addresses, monitor.Config.Get(MonitorKeys.ManagerBlocklistTime)) is not { } known)
        {
            return false;
        }

        epoch = known;
        return true;
    }

    private void DropStandby(MgrStandby standby)
    {
        _beacons.Forget(standby.Gid);
        _metadataChanges[standby.Name] = null;
        Pending = MgrBeacons.WithoutStandby(Pending, standby.Gid);
        owner.Propose(immediately: true);
    }

    private void Promote()
    {
        if (NextActive() is not { } next || MgrBeacons.IsDown(Pending))
        {
            return;
        }

        Pending = MgrBeacons.Promote(Pending, next, monitor.Now);
        _beacons.MarkSeen(Pending.ActiveGid, monitor.Elapsed);
        monitor.Log(LogLevel.Information, $"Activating manager daemon {Pending.ActiveName}");
        owner.Propose(immediately: true);
    }

    // A standby without a session has probably exited, so it is the last choice.
    private MgrStandby? NextActive() => Pending.Standbys.Values.MinBy(standby => (!_beacons.HasSession(standby.Gid), standby.Gid));

    private string NextName() => NextActive()?.Name ?? "(none)";

    private IReadOnlyDictionary<string, string> Metadata(string name) => _metadataChanges.TryGetValue(name, out var changed)
        ? changed ?? ReadOnlyDictionary<string, string>.Empty
        : storedMetadata(name);

    private string Seconds(ulong gid) =>
        ((long)_beacons.Since(gid, monitor.Elapsed).TotalSeconds).ToString(System.Globalization.CultureInfo.InvariantCulture);

    private void Take(IReadOnlyList<MonCommand> commands)
    {
        // A manager resends a changed table in case a beacon was lost, so ignore a repeat.
        if (!commands.SequenceEqual(NewCommands ?? _commands))
        {
            NewCommands = commands;
        }
    }

    private void TakeMetadata(MMgrBeacon beacon, bool tookCommands)
    {
        var known = Metadata(beacon.Name);
        var metadata = new Dictionary<string, string>(beacon.Metadata);

        // The manager reads this key back to confirm that its command table was stored, so it changes only together with the table.
        const string Key = CommandDescriptions.VersionKey;
        if (!tookCommands && metadata.Remove(Key) && known.TryGetValue(Key, out var version))
        {
            metadata[Key] = version;
        }

        if (metadata.Count > 0 && (known.Count != metadata.Count || metadata.Any(pair => known.GetValueOrDefault(pair.Key) != pair.Value)))
        {
            _metadataChanges[beacon.Name] = metadata;
        }
    }
}
