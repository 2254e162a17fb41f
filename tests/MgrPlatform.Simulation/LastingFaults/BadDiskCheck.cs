using MgrPlatform.Consensus.Timing;
using MgrPlatform.Simulation.Checkers;
using MgrPlatform.Simulation.Members;
using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>
/// Checks progress on bad disks: while a majority has good disks and links, it commits, whatever the other disks do. A monitor with a
/// bad disk still counts when a majority needs it, and returns when its disk is repaired.
/// </summary>
public sealed class BadDiskCheck
{
    private static readonly TimeSpan FastSync = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FaultTime = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan PauseLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(10);

    // The allowance, one more long sync, an election and a lease.
    private static readonly TimeSpan FirstPauseLimit = TimeSpan.FromSeconds(20);

    // A disk that was slow but tolerable has also lengthened the leases to 15 s.
    private static readonly TimeSpan LongLeasePauseLimit = TimeSpan.FromSeconds(35);

    // A disk that has failed many times must be fast for 80 s, and its last slow sync may have just begun.
    private static readonly TimeSpan ReturnLimit = TimeSpan.FromSeconds(140);

    private readonly Scenario _scenario;
    private readonly Cluster _cluster;
    private readonly Randomness _random;
    private readonly SteadyWriter _writer;
    private TimeSpan? _badSince;

    private BadDiskCheck(Scenario scenario, ulong seed, SimulationOptions options)
    {
        _scenario = scenario;
        _random = new Randomness(~seed);
        _cluster = new Cluster(seed, options with { Layout = scenario.Layout, Clients = 1, SyncTime = SyncTime });
        _cluster.Clients[0].IsStopped = true;
        _writer = new SteadyWriter(_cluster, _random, () => Good);
    }

    private List<MemberProcess> Good => [.. _cluster.Members.Where(member => member.IsAlive && DiskOf(member) is null)];

    /// <summary>Returns the violation, or null if there is none. The seed chooses the timing.</summary>
    public static string? Run(Scenario scenario, ulong seed, SimulationOptions options)
    {
        try
        {
            new BadDiskCheck(scenario, seed, options).Run();
            return null;
        }
        catch (InvariantException broken)
        {
            return $"seed {seed}: {scenario}: {broken.Message}";
        }
    }

    private void Run()
    {
        _cluster.Start();
        _writer.WriteFor(TimeSpan.FromSeconds(8));
        var cuts = new ScenarioFaults(_cluster, _scenario, _random.Fork());
        cuts.Apply();
        _writer.WriteFor(_scenario.Cuts.Count > 0 ? SettleTime : TimeSpan.Zero);

        _cluster.Trace("*** the disks go bad");
        _badSince = _cluster.Events.Now;
        if (_scenario.BadDisks.All(IsAlwaysFailing))
        {
            CheckFirstPauses();
            CheckStable();
            CheckRestart();
        }
        else
        {
            CheckRepeatedPauses();
        }

        cuts.Repair();
        if (_scenario.BadDisks.All(static disk => disk.Pattern != DiskPattern.Hanging && disk.Sync.TotalSeconds <= 15))
        {
            CheckNeeded();
        }

        CheckRepaired();
    }

    /// <summary>Each disk may pause the quorum for a while, because the quorum first has to learn that it is bad.</summary>
    private void CheckFirstPauses()
    {
        // The pauses for two disks can follow each other without a commit in between.
        var limit = FirstPauseLimit * _scenario.BadDisks.Count;
        var lost = Total(MeasurePauses(limit), above: PauseLimit);
        _writer.Require(lost <= limit, $"long pauses took {lost.TotalSeconds:0} s");
    }

    /// <summary>A disk that is bad only at times returns, and then pauses the quorum again. That must not take most of the time.</summary>
    private void CheckRepeatedPauses()
    {
        // A second disk that is slow but tolerable takes part in each election, with several syncs.
        var tolerable = _scenario.BadDisks.Where(static disk => disk.Pattern != DiskPattern.Hanging && disk.Sync < SyncPings.LongSync);
        var election = _scenario.BadDisks.Count > 1 ? tolerable.Select(static disk => disk.Sync).DefaultIfEmpty().Max() * 4 : default;
        var lost = Total(MeasurePauses(LongLeasePauseLimit + election), above: Allowance + election);
        _writer.Require(lost <= FaultTime / 2, $"long pauses took {lost.TotalSeconds:0} s");
    }

    private static TimeSpan Total(List<TimeSpan> pauses, TimeSpan above) =>
        TimeSpan.FromTicks(pauses.Where(pause => pause > above).Sum(static pause => pause.Ticks));

    private List<TimeSpan> MeasurePauses(TimeSpan limit)
    {
        var end = _cluster.Events.Now + FaultTime;
        List<TimeSpan> pauses = [];
        while (_cluster.Events.Now < end)
        {
            var began = _cluster.Events.Now;
            _writer.Require(_writer.Commits(limit), $"no commit for {limit.TotalSeconds} s");
            pauses.Add(_cluster.Events.Now - began);
        }

        return pauses;
    }

    /// <summary>A restart clears a monitor's history. It must not interrupt the others to find out that its disk is still bad.</summary>
    private void CheckRestart()
    {
        if (_scenario.BadDisks[0] is { Pattern: DiskPattern.Always } disk)
        {
            _cluster.Trace("*** a monitor restarts on its bad disk");
            _cluster.Members[disk.Rank].Crash();
            _cluster.Members[disk.Rank].Start();
            CheckStable();
            CheckStable();
        }
    }

    private void CheckStable()
    {
        var leader = _cluster.Leader;
        _writer.Require(leader is not null && DiskOf(leader) is null, "no monitor with a good disk leads");
        var epoch = leader!.Member!.View.Epoch;
        var end = _cluster.Events.Now + SettleTime;
        while (_cluster.Events.Now < end)
        {
            _writer.Require(_writer.Commits(TimeSpan.FromSeconds(1)), "a write waits for a bad disk");
            _writer.Require(_cluster.Leader?.Member!.View.Epoch == epoch, "another election during the fault");
        }
    }

    /// <summary>Kills monitors with good disks until the rest is one short of a majority.</summary>
    private void CheckNeeded()
    {
        _cluster.Trace("*** a bad disk is needed");
        while (Good.Count > _scenario.Layout.Size / 2)
        {
            _random.Pick(Good).Crash();
        }

        var limit = TimeSpan.FromSeconds(20) + (_scenario.BadDisks.Max(static disk => disk.Sync) * 14);
        for (var commit = 0; commit < 3; commit++)
        {
            _writer.Require(_writer.Commits(limit), "no commit in a majority that needs a bad disk");
        }

        if (_scenario.BadDisks.All(IsAlwaysFailing))
        {
            _writer.Require(_cluster.Leader is { } leader && DiskOf(leader) is null, "a bad disk leads although a good one could");
        }
    }

    private void CheckRepaired()
    {
        _cluster.Trace("*** the disks are repaired");
        _badSince = null;
        foreach (var member in _cluster.Members)
        {
            if (DiskOf(member)?.Pattern == DiskPattern.Hanging)
            {
                member.Crash();
            }

            member.Start();
        }

        var layout = _scenario.Layout;
        var best = Enumerable.Range(0, layout.Size).First(layout.MayLead);
        var isRestored = _writer.WriteUntil(ReturnLimit, () => _cluster.Leader is { } leader
            && leader.Member!.View.Quorum.Count == layout.Size
            && (layout.PrefersConnected ? layout.MayLead(leader.Index) : leader.Index == best));
        _writer.Require(isRestored, "the quorum is incomplete or has the wrong leader after the repair");
    }

    private static bool IsAlwaysFailing(BadDisk disk) =>
        disk.Pattern == DiskPattern.Hanging || (disk.Pattern == DiskPattern.Always && disk.Sync.TotalSeconds >= 3);

    private BadDisk? DiskOf(MemberProcess member) => _scenario.BadDisks.FirstOrDefault(disk => disk.Rank == member.Index);

    private TimeSpan SyncTime(MemberProcess member)
    {
        var sync = _badSince is { } since ? DiskOf(member)?.NextSync(_cluster.Events.Now - since, _random) : null;
        return sync > FastSync ? sync.Value : FastSync;
    }
}
