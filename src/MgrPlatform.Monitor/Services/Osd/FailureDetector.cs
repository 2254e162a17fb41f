using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Which OSDs live, by their beacons and by what their peers report. Marks the others down, and later out.</summary>
internal sealed class FailureDetector(OsdMapService service, MapDistributor maps)
{
    private readonly OsdFailures _failures = new(() => service.Options);
    private readonly SortedDictionary<int, TimeSpan> _downSince = [];
    private readonly SortedDictionary<int, OsdBeaconSeen> _beacons = [];
    private readonly List<(MonitorOperation Operation, MOSDFailure Failure)> _reporters = [];
    private TimeSpan? _lastTick;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    private PendingOsdMap Pending => service.Pending;

    private OsdMapOptions Options => service.Options;

    public void ForgetTheDead()
    {
        foreach (var osd in _beacons.Keys.Where(osd => !Map.IsUp(osd)).ToList())
        {
            _beacons.Remove(osd);
        }

        foreach (var osd in _failures.Suspects.Where(osd => !Map.IsUp(osd)).ToList())
        {
            _failures.Forget(osd);
        }
    }

    public void OnRestart()
    {
        _failures.Clear();
        foreach (var (operation, _) in _reporters.Where(static kept => kept.Operation.Route is null))
        {
            Monitor.TakeAgain?.Invoke(operation); // An OSD says it once. Monitors that forwarded reports send them again by themselves.
        }

        _reporters.Clear();
        _downSince.Clear();
        _beacons.Clear(); // A new leader gives every OSD its whole time again.
    }

    /// <returns>Whether the pending map has changed.</returns>
    public bool Tick()
    {
        // Whoever was frozen itself must not judge others by what it did not hear.
        var silence = Monitor.Elapsed - (_lastTick ?? Monitor.Elapsed);
        _lastTick = Monitor.Elapsed;
        if (!service.IsWriteable || service.LastCommitted == 0)
        {
            return false;
        }

        var patience = Options.ReportTimeout;
        if (silence > patience / 2)
        {
            _beacons.Clear();
        }

        return MarkFailed() | MarkSilent(patience) | MarkOutTheDown();
    }

    public void OnBoot(int osd, uint cleanThrough)
    {
        _failures.Forget(osd);
        _beacons[osd] = new OsdBeaconSeen(Monitor.Elapsed, cleanThrough);
    }

    /// <summary>An OSD that was away must find every epoch from its last clean one on; 0 while one has not said which that is.</summary>
    public ulong OldestNeeded(ulong keepFrom)
    {
        for (var osd = 0; osd < Map.Client.MaxOsd; osd++)
        {
            if (!Map.Exists(osd))
            {
                continue;
            }

            if (Map.IsUp(osd) && !_beacons.ContainsKey(osd))
            {
                return 0;
            }

            if (_beacons.TryGetValue(osd, out var beacon))
            {
                keepFrom = Math.Min(keepFrom, beacon.LastEpochClean);
            }
        }

        return keepFrom;
    }

    public CleanEpochs CleanEpochs()
    {
        SortedDictionary<long, uint> byPool = [];
        SortedDictionary<int, ulong> byOsd = [];
        foreach (var (osd, beacon) in _beacons)
        {
            byOsd[osd] = beacon.MapEpoch;
            foreach (var pool in beacon.Pools.Where(Map.Client.Pools.ContainsKey))
            {
                byPool[pool] = Math.Min(beacon.LastEpochClean, byPool.GetValueOrDefault(pool, uint.MaxValue));
            }
        }

        return new CleanEpochs(OldestNeeded(Map.Epoch), byPool, byOsd);
    }

    // True when it says nothing that the map has to know.
    public bool TakeBeacon(MonitorOperation operation, MOSDBeacon beacon)
    {
        if (operation.Session.Osd is not { } osd || !Map.IsUp(osd))
        {
            Monitor.NoReply(operation);
            return true;
        }

        _beacons[osd] = new OsdBeaconSeen(Monitor.Elapsed, beacon.MinLastEpochClean)
        {
            MapEpoch = beacon.PaxosVersion,
            Pools = [.. beacon.Pgs.Select(static pg => pg.Pool).Distinct()],
        };
        if (Map.Daemons.ExtraInfos[osd].LastPurgedSnapsScrub < beacon.LastPurgedSnapsScrub)
        {
            return false;
        }

        Monitor.NoReply(operation);
        return true;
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

    public UpdateOutcome PrepareFailure(MonitorOperation operation, MOSDFailure failure)
    {
        var target = failure.Target;
        if (operation.Session.Osd is not { } reporter || !Map.IsUp(reporter))
        {
            return Monitor.Ignore(operation);
        }

        if (!Map.IsUp(target) || !Map.Client.ClientAddresses[target].Equals(failure.TargetAddresses)
            || Map.Daemons.Infos[target].UpFrom > failure.Epoch)
        {
            maps.ReplyMaps(operation, failure.Epoch + 1); // Of a start that is over: the reporter's map is old.
            return UpdateOutcome.Done;
        }

        if (!failure.Flags.HasFlag(OsdFailureFlags.Failed))
        {
            _failures.Withdraw(target, reporter);
            ForgetReporter(target, operation.Session.Name);
            return Monitor.Ignore(operation);
        }

        _failures.Report(target, reporter, Monitor.Elapsed - TimeSpan.FromSeconds(failure.FailedForSeconds));
        if (!CanMarkDown(target)
            || (!failure.Flags.HasFlag(OsdFailureFlags.Immediate) && !_failures.IsFailed(Pending, target, Monitor.Elapsed)))
        {
            KeepReporter(operation, failure);
            return UpdateOutcome.Done;
        }

        Pending.MarkDown(target);
        if (failure.Flags.HasFlag(OsdFailureFlags.Immediate))
        {
            // Its process is gone: nobody need wait until its read leases end.
            Pending.NewExtraInfo[target] = Pending.ExtraInfoOf(target) with { DeadEpoch = Pending.Epoch };
            Monitor.Log(LogLevel.Information, $"osd.{target} reported immediately failed by osd.{reporter}");
        }
        else
        {
            Monitor.Log(
                LogLevel.Information,
                $"osd.{target} failed ({Reporters(target)} reporters from different {Options.ReporterSubtreeLevel})");
        }

        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, failure.Epoch + 1));
    }

    public void AnswerReporters()
    {
        foreach (var (operation, failure) in _reporters.Where(kept => !Map.IsUp(kept.Failure.Target)).ToList())
        {
            maps.ReplyMaps(operation, failure.Epoch + 1);
        }

        _reporters.RemoveAll(static kept => kept.Operation.IsAnswered);
    }

    private bool MarkFailed()
    {
        _failures.ForgetReporters(Map.IsUp);
        var any = false;
        foreach (var osd in _failures.Suspects.ToList())
        {
            if (Pending.IsUp(osd) && CanMarkDown(osd) && _failures.IsFailed(Pending, osd, Monitor.Elapsed))
            {
                Pending.MarkDown(osd);
                any = true;
            }
        }

        return any;
    }

    private bool MarkSilent(TimeSpan patience)
    {
        var any = false;
        for (var osd = 0; osd < Map.Client.MaxOsd; osd++)
        {
            if (!Pending.IsUp(osd))
            {
                continue;
            }

            if (!_beacons.TryGetValue(osd, out var beacon))
            {
                _beacons[osd] = new OsdBeaconSeen(Monitor.Elapsed, 0);
            }
            else if (Monitor.Elapsed - beacon.At > patience && CanMarkDown(osd))
            {
                Monitor.Log(
                    LogLevel.Information,
                    $"osd.{osd} marked down after no beacon for {(Monitor.Elapsed - beacon.At).TotalSeconds:F0} seconds");
                Pending.MarkDown(osd);
                any = true;
            }
        }

        return any;
    }

    private bool MarkOutTheDown()
    {
        var any = false;
        var subtrees = new SortedDictionary<int, bool>();
        for (var osd = 0; osd < Map.Client.MaxOsd; osd++)
        {
            if (!Map.Exists(osd) || Map.IsUp(osd) || !Pending.IsIn(osd))
            {
                _downSince.Remove(osd);
                continue;
            }

            // A whole bucket that is away is the network, or the power: when it returns, each of its OSDs has all its time to start.
            if (!_downSince.TryGetValue(osd, out var since) || IsSubtreeDown(osd, subtrees))
            {
                _downSince[osd] = since = Monitor.Elapsed;
            }

            // A new OSD that never was up is left alone.
            if (Monitor.Elapsed - since >= Options.DownOutInterval
                && !Map.StateOf(osd).HasFlag(OsdState.New)
                && !Pending.Forbids(osd, OsdMapFlags.NoOut, OsdState.NoOut)
                && HasEnoughIn())
            {
                Monitor.Log(
                    LogLevel.Information, $"Marking osd.{osd} out (has been down for {(Monitor.Elapsed - since).TotalSeconds:F0} seconds)");
                Pending.MarkOut(osd, automatically: true);
                any = true;
            }
        }

        return any;
    }

    private bool HasEnoughIn()
    {
        var count = Enumerable.Range(0, Pending.MaxOsd).Count(Pending.Exists);
        var inside = Enumerable.Range(0, Pending.MaxOsd).Count(Pending.IsIn);
        return count > 0 && inside / (double)count >= Options.MinInRatio;
    }

    // Of the type of the limit or a larger one, whichever is the nearest above the OSD.
    private bool IsSubtreeDown(int osd, SortedDictionary<int, bool> known)
    {
        var crush = Pending.Crush;
        if (crush.FindType(Options.DownOutSubtreeLimit) is not { } limit
            || crush.AncestorsOf(osd).FirstOrDefault(bucket => bucket.Type >= limit) is not { } subtree)
        {
            return false;
        }

        if (!known.TryGetValue(subtree.Id, out var isDown))
        {
            known[subtree.Id] = isDown = crush.DevicesBelow(subtree.Id).All(below => !Pending.IsUp(below));
        }

        return isDown;
    }

    // Whoever reports a failure is told when it is in the map. Of the same reporter the last report counts.
    private void KeepReporter(MonitorOperation operation, MOSDFailure failure)
    {
        var former = _reporters.FindIndex(
            kept => kept.Failure.Target == failure.Target && kept.Operation.Session.Name == operation.Session.Name);
        if (former >= 0)
        {
            Monitor.NoReply(_reporters[former].Operation);
            _reporters.RemoveAt(former);
        }

        _reporters.Add((operation, failure));
    }

    private void ForgetReporter(int target, EntityName name)
    {
        foreach (var (operation, _) in _reporters.Where(kept => kept.Failure.Target == target && kept.Operation.Session.Name == name))
        {
            Monitor.NoReply(operation);
        }

        _reporters.RemoveAll(static kept => kept.Operation.IsAnswered);
    }

    private int Reporters(int target) => _failures.Suspects.Contains(target) ? Options.MinDownReporters : 0;

    private bool CanMarkDown(int osd)
    {
        if (Pending.Forbids(osd, OsdMapFlags.NoDown, OsdState.NoDown))
        {
            return false;
        }

        var count = Enumerable.Range(0, Pending.MaxOsd).Count(Pending.Exists);
        var up = Enumerable.Range(0, Pending.MaxOsd).Count(Pending.IsUp);
        return count > 0 && up / (double)count >= Options.MinUpRatio;
    }

    private sealed record OsdBeaconSeen(TimeSpan At, uint LastEpochClean)
    {
        public ulong MapEpoch { get; init; }

        public IReadOnlyList<long> Pools { get; init; } = [];
    }
}
