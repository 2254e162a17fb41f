using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Detects failed OSDs from missing beacons and from their peers' failure reports. Marks them down, and later out.</summary>
internal sealed class FailureDetector(OsdMapWriter writer, MapDistributor maps)
{
    private readonly OsdFailures _failures = new(() => writer.Options, () => writer.Context.Now);
    private readonly DownTimes _downTimes = new(writer);
    private readonly Dictionary<int, TimeSpan> _lastBeacon = [];
    private readonly Dictionary<int, TimeSpan> _beaconInterval = [];
    private readonly WaitingReporters _reporters = new();
    private TimeSpan? _lastTick;
    private uint _lastLedEpoch;

    private MonitorContext Monitor => writer.Context;

    private PendingOsdMap Pending => writer.Pending;

    private OsdMapOptions Options => writer.Options;

    private FailureClock BeaconClock => field ??= new FailureClock(() => Options.ReportTimeout, _lastBeacon.Clear);

    private TimeSpan BeaconTime => BeaconClock.Read(Monitor.Elapsed);

    public void ForgetDownOsds(OsdMap committed)
    {
        foreach (var osd in _lastBeacon.Keys.Where(osd => !committed.IsUp(osd)).ToList())
        {
            _lastBeacon.Remove(osd);
            _beaconInterval.Remove(osd);
        }

        foreach (var osd in _failures.Suspects.Where(osd => !committed.IsUp(osd)).ToList())
        {
            _failures.Forget(osd);
        }
    }

    public void OnRestart()
    {
        _failures.Clear();
        foreach (var operation in _reporters.Take(static _ => true).Where(static operation => operation.Route is null))
        {
            // An OSD sends a report only once, so process it again. Forwarded reports are resent by the monitor that forwarded
            // them.
            Monitor.RetryLater?.Invoke(operation);
        }

        _downTimes.OnElection();
        BeaconClock.Pause(Monitor.Elapsed);
    }

    /// <returns>Whether the pending map has changed.</returns>
    public bool Tick(OsdMap committed)
    {
        // A monitor that was stalled must not mark OSDs down for the beacons that it missed.
        var silence = Monitor.Elapsed - (_lastTick ?? Monitor.Elapsed);
        _lastTick = Monitor.Elapsed;
        if (!writer.IsWriteable)
        {
            _downTimes.Update(new PendingOsdMap(committed));
            return false;
        }

        // Beacons are minutes apart and go only to the leader, so another leader may have received all of an OSD's beacons.
        // The epochs of consecutive quorums differ by two.
        var hasAnotherLed = Monitor.ElectionEpoch > _lastLedEpoch + 2;
        _lastLedEpoch = Monitor.ElectionEpoch;
        BeaconClock.Resume(Monitor.Elapsed);

        var timeout = Options.ReportTimeout;
        if (hasAnotherLed || silence > timeout / 2)
        {
            _lastBeacon.Clear();
        }

        var changed = MarkFailed();
        changed |= MarkDownSilentOsds(timeout);
        changed |= MarkOutDownOsds();
        return changed;
    }

    public void OnBoot(int osd)
    {
        _failures.Forget(osd);
        _downTimes.OnBoot(osd);
        _lastBeacon[osd] = BeaconTime;
    }

    public void OnBeacon(int osd, MOSDBeacon beacon)
    {
        _lastBeacon[osd] = BeaconTime;
        _beaconInterval[osd] = TimeSpan.FromSeconds(beacon.IntervalSeconds);
    }

    public UpdateOutcome PrepareBeacon(MonitorOperation operation, MOSDBeacon beacon)
    {
        Monitor.NoReply(operation);
        if (operation.Session.Osd is not { } osd || !Pending.IsUp(osd))
        {
            return UpdateOutcome.Done;
        }

        Pending.NewExtraInfo[osd] = Pending.ExtraInfoOf(osd) with { LastPurgedSnapsScrub = beacon.LastPurgedSnapsScrub };
        return UpdateOutcome.AfterCommit();
    }

    public UpdateOutcome PrepareFailure(MonitorOperation operation, int reporter, MOSDFailure failure)
    {
        var target = failure.Target;
        if (!failure.Flags.HasFlag(OsdFailureFlags.Failed))
        {
            _failures.Withdraw(target, reporter);
            FinishWithoutReply(_reporters.Remove(target, reporter));
            return Monitor.Ignore(operation);
        }

        var isImmediate = failure.Flags.HasFlag(OsdFailureFlags.Immediate);
        var wasUp = Pending.IsUp(target);
        if (wasUp)
        {
            _failures.Report(target, reporter, Monitor.Elapsed - TimeSpan.FromSeconds(failure.FailedForSeconds));
        }

        // Most reports arrive after the first few have marked their target down in the pending map.
        OsdCounts? counts = null;
        var goesDown = wasUp && (isImmediate || _failures.IsFailed(Pending, target, Monitor.Elapsed)) && TryMarkDown(target, ref counts);
        if (isImmediate && !Pending.IsUp(target) && Pending.Exists(target))
        {
            // The target's process is known to be dead, so peering need not wait for its read leases to expire.
            Pending.NewExtraInfo[target] = Pending.ExtraInfoOf(target) with { DeadEpoch = Pending.Epoch };
        }

        if (!goesDown)
        {
            FinishWithoutReply(_reporters.Add(target, reporter, operation));
            return UpdateOutcome.Done;
        }

        Monitor.Log(LogLevel.Information, isImmediate
            ? $"osd.{target} reported immediately failed by osd.{reporter}"
            : $"osd.{target} failed ({Options.MinDownReporters} reporters from different {Options.ReporterSubtreeLevel})");
        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, failure.Epoch + 1));
    }

    public void ReplyToReporters(OsdMap committed)
    {
        foreach (var operation in _reporters.Take(target => !committed.IsUp(target)))
        {
            maps.ReplyMaps(operation, ((MOSDFailure)operation.Message).Epoch + 1);
        }
    }

    /// <param name="wait">For a prediction, how much longer the OSDs stay down.</param>
    public bool MarkOutDownOsds(TimeSpan wait = default)
    {
        var any = false;
        OsdCounts? counts = null;
        foreach (var (osd, downFor) in _downTimes.Update(Pending))
        {
            if (IsDueOut(osd, downFor + wait) && (counts ??= Pending.CountOsds()).HasInRatio(Options.MinInRatio))
            {
                Monitor.Log(LogLevel.Information, $"Marking osd.{osd} out (has been down for {downFor.TotalSeconds:F0} seconds)");
                Pending.MarkOut(osd, automatically: true);
                counts = counts.Value with { In = counts.Value.In - 1 };
                any = true;
            }
        }

        return any;
    }

    private bool MarkFailed()
    {
        _failures.ForgetReporters(Pending.Exists);
        var any = false;
        OsdCounts? counts = null;
        foreach (var osd in _failures.Suspects.ToList())
        {
            if (Pending.IsUp(osd) && _failures.IsFailed(Pending, osd, Monitor.Elapsed) && TryMarkDown(osd, ref counts))
            {
                any = true;
            }
            else if (_failures.IsStale(osd, Monitor.Elapsed))
            {
                _failures.Forget(osd);
                _reporters.Take(target => target == osd).ForEach(Monitor.NoReply);
            }
        }

        return any;
    }

    private bool MarkDownSilentOsds(TimeSpan timeout)
    {
        var any = false;
        OsdCounts? counts = null;
        for (var osd = 0; osd < Pending.MaxOsd; osd++)
        {
            if (!Pending.IsUp(osd))
            {
                continue;
            }

            if (!_lastBeacon.TryGetValue(osd, out var lastBeacon))
            {
                _lastBeacon[osd] = BeaconTime;
            }
            else if (BeaconTime - lastBeacon > timeout
                && BeaconTime - lastBeacon > 2 * _beaconInterval.GetValueOrDefault(osd)
                && TryMarkDown(osd, ref counts))
            {
                Monitor.Log(
                    LogLevel.Information,
                    $"osd.{osd} marked down after no beacon for {(BeaconTime - lastBeacon).TotalSeconds:F0} seconds");
                any = true;
            }
        }

        return any;
    }

    private bool IsDueOut(int osd, TimeSpan downFor)
    {
        if (Pending.StateOf(osd).HasFlag(OsdState.Destroyed))
        {
            var interval = Options.Config.Get(MonitorKeys.DestroyedOutInterval);
            return interval > TimeSpan.Zero && downFor >= interval;
        }

        // An OSD that has often returned by itself gets longer before its data is moved.
        var extra = Options.Config.Get(MonitorKeys.AdjustsDownOutInterval) ? OsdFailures.LaggySeconds(Pending, osd, downFor, Options) : 0;
        return downFor - TimeSpan.FromSeconds(extra) >= Options.DownOutInterval;
    }

    private void FinishWithoutReply(MonitorOperation? report)
    {
        if (report is not null)
        {
            Monitor.NoReply(report);
        }
    }

    /// <summary>Marks an up OSD down in the pending map, unless <c>nodown</c> or <c>mon_osd_min_up_ratio</c> forbids it.</summary>
    /// <param name="counts">
    /// A cache, initially null. A caller that marks many OSDs reuses it, so that they are counted only once.
    /// </param>
    private bool TryMarkDown(int osd, ref OsdCounts? counts)
    {
        if (Pending.Forbids(osd, OsdMapFlags.NoDown, OsdState.NoDown) || !(counts ??= Pending.CountOsds()).HasUpRatio(Options.MinUpRatio))
        {
            return false;
        }

        Pending.MarkDown(osd);
        counts = counts.Value with { Up = counts.Value.Up - 1 };
        return true;
    }
}
