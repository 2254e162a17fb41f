using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>The periodic work: detects missed beacons, and assigns standbys to vacant ranks.</summary>
public sealed partial class FsMapService
{
    public override void OnRestart()
    {
        _beacons.Clear(); // A new leader gives every MDS the full grace period again.
        _healthMetrics.Clear();
    }

    public override void Tick()
    {
        // A monitor that was itself stalled must not fail daemons for the beacons it missed.
        var wasStalled = Monitor.Elapsed - _lastTick > Options.BeaconGrace / 2;
        _lastTick = Monitor.Elapsed;
        if (!IsWriteable || LastCommitted == 0)
        {
            return;
        }

        if (wasStalled)
        {
            _beacons.Clear();
        }

        var changes = DropUnresponsive();
        changes |= Osds.IsWriteable && StandbyChoice.Apply(Pending);
        changes |= Pending.UpdateDerivedFields(Monitor.Release); // They can change after an upgrade of Ceph or mgrp.
        if (changes)
        {
            Propose();
        }
    }

    private bool DropUnresponsive()
    {
        var any = false;
        // Check standby-replay daemons first, so that an unresponsive one is dropped before it can be chosen to take over a rank.
        foreach (var info in PendingFsMap.All(Pending.Map).OrderBy(static info => info.State == MdsState.StandbyReplay ? 0 : 1).ToList())
        {
            if (!_beacons.TryGetValue(info.Gid, out var beacon))
            {
                _beacons[info.Gid] = (Monitor.Elapsed, 0);
                continue;
            }

            if (Monitor.Elapsed - beacon.At <= Options.BeaconGrace || !Osds.IsWriteable)
            {
                continue;
            }

            any |= Drop(info);
        }

        return any;
    }

    private bool Drop(MdsInfo info)
    {
        var fs = Pending.Map.MdsRoles.TryGetValue(info.Gid, out var role) ? role : -1;
        var hasRank = info.Rank >= 0 && info.State != MdsState.StandbyReplay;
        if (hasRank && (Pending.Find(fs)!.MdsMap.Flags.HasFlag(MdsMapFlags.NotJoinable)
            || StandbyChoice.FindReplacement(Pending.Map, fs, info.Rank) is null))
        {
            if (!info.LaggySince.IsZero)
            {
                return false;
            }

            // No standby can replace it, so it is only marked as laggy and may still recover.
            Pending.ChangeMds(info.Gid, each => each with { LaggySince = Monitor.Now });
            return true;
        }

        Monitor.Log(
            LogLevel.Information,
            hasRank
                ? $"MDS daemon mds.{info.Name} is not responding, replacing it as rank {info.Rank}"
                : $"Standby daemon mds.{info.Name} is not responding, dropping it");
        Fail(info.Gid);
        return true;
    }
}
