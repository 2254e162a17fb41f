using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>Marks MDS daemons that miss their beacons as laggy, and replaces them. Times are on the leader's monotonic clock.</summary>
internal sealed class MdsFailureDetector(FsWriter writer)
{
    private readonly SortedDictionary<ulong, TimeSpan> _silentSince = [];
    private TimeSpan? _lastBeacon;
    private TimeSpan _lastTick;

    private PendingFsMap Pending => writer.Pending;

    private FailureClock Clock =>
        field ??= new FailureClock(() => Longer(writer.Options.BeaconGrace, writer.Options.MonitorDownGrace), _silentSince.Clear);

    public void RecordBeacon(ulong gid, TimeSpan now)
    {
        _silentSince[gid] = Clock.Read(now);
        _lastBeacon = now;
    }

    public void OnElection(TimeSpan now) => Clock.Pause(now);

    /// <summary>Called with every tick. A monitor that was itself stalled must not fail daemons for the beacons it missed.</summary>
    public void RestartIfStalled(TimeSpan now)
    {
        var options = writer.Options;
        if (now - _lastTick > Longer(options.BeaconGrace - options.BeaconInterval, options.BeaconGrace / 2))
        {
            _silentSince.Clear();
        }

        _lastTick = now;
    }

    public void Check(TimeSpan now, TimeSpan quorumAge, bool isMonitorDown)
    {
        var options = writer.Options;

        // An MDS may still be sending its beacons to a monitor that has left the quorum.
        var mayMissBeacons = isMonitorDown || quorumAge < options.MonitorDownGrace;
        var grace = mayMissBeacons ? Longer(options.BeaconGrace, options.MonitorDownGrace) : options.BeaconGrace;
        Clock.Resume(now);
        var overdue = FindOverdue(Clock.Read(now), grace);

        // Mark all of them first, so that none is chosen to replace another.
        foreach (var info in overdue.Where(static info => info.LaggySince.IsZero))
        {
            Pending.ChangeMds(info.Gid, each => each with { LaggySince = writer.Now });
        }

        // If no beacon arrives at all, the fault is more likely in the network or in the monitors.
        var receivesBeacons = now - _lastBeacon < Longer(options.BeaconInterval, options.BeaconGrace / 2);
        if (!receivesBeacons || !writer.CanChangeOsdMap)
        {
            return;
        }

        overdue.RemoveAll(StandbyChoice.IsFrozen);
        foreach (var standby in overdue.Where(static info => !HasRank(info)))
        {
            writer.Log($"Standby daemon mds.{standby.Name} is not responding, dropping it");
            writer.Fail(standby.Gid);
        }

        foreach (var info in overdue.Where(HasRank))
        {
            Replace(info);
        }
    }

    private static bool HasRank(MdsInfo info) => info.Rank >= 0 && info.State != MdsState.StandbyReplay;

    private static TimeSpan Longer(TimeSpan first, TimeSpan second) => first > second ? first : second;

    private List<MdsInfo> FindOverdue(TimeSpan now, TimeSpan grace)
    {
        var daemons = PendingFsMap.All(Pending.Map).ToList();
        foreach (var gid in _silentSince.Keys.Except(daemons.Select(static info => info.Gid)).ToList())
        {
            _silentSince.Remove(gid);
        }

        foreach (var info in daemons)
        {
            _silentSince.TryAdd(info.Gid, now);
        }

        return daemons.FindAll(info => now - _silentSince[info.Gid] > grace);
    }

    private void Replace(MdsInfo info)
    {
        var fs = Pending.Map.MdsRoles[info.Gid];
        if (!StandbyChoice.IsJoinable(Pending, fs) || StandbyChoice.FindReplacement(Pending.Map, fs, info.Rank) is not { } standby)
        {
            return; // It keeps its rank and may still recover.
        }

        // A quick recovery can end before any health check is logged, so this line is the only warning.
        writer.Warn($"Replacing daemon mds.{info.Name} as rank {info.Rank} with standby daemon mds.{standby.Name} "
            + $"in file system {Pending.Find(fs)!.MdsMap.FsName}, because it is not responding");
        writer.Fail(info.Gid);
        Pending.Promote(standby.Gid, fs, info.Rank); // At once, so that the next rank cannot count on the same standby.
    }
}
