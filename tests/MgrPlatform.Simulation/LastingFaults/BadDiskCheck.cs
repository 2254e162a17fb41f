using MgrPlatform.Simulation.Checkers;
using MgrPlatform.Simulation.Clients;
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
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FaultTime = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan FirstPauseLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PauseLimit = TimeSpan.FromSeconds(5);

    // A disk that has failed many times must be fast for more than five minutes.
    private static readonly TimeSpan ReturnLimit = TimeSpan.FromSeconds(400);

    private readonly Scenario _scenario;
    private readonly Cluster _cluster;
    private readonly Randomness _random;
    private TimeSpan? _badSince;
    private long _writes;

    private BadDiskCheck(Scenario scenario, ulong seed, SimulationOptions options)
    {
        _scenario = scenario;
        _random = new Randomness(~seed);
        _cluster = new Cluster(seed, options with { Layout = scenario.Layout, Clients = 1, SyncTime = SyncTime });
        _cluster.Clients[0].IsStopped = true;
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
        WriteUntil(TimeSpan.FromSeconds(8), static () => false);
        var cuts = new ScenarioFaults(_cluster, _scenario, _random.Fork());
        cuts.Apply();
        WriteUntil(_scenario.Cuts.Count > 0 ? SettleTime : TimeSpan.Zero, static () => false);

        _cluster.Trace("*** the disks go bad");
        _badSince = _cluster.Events.Now;
        CheckPauses();
        if (_scenario.BadDisks.All(IsAlwaysFailing))
        {
            CheckStable();
        }

        cuts.Repair();
        if (_scenario.BadDisks.All(static disk => disk.Pattern != DiskPattern.Hanging && disk.Sync.TotalSeconds <= 15))
        {
            CheckNeeded();
        }

        CheckRepaired();
    }

    /// <summary>Each disk may cause one long pause, because the quorum first has to learn that it is bad.</summary>
    private void CheckPauses()
    {
        var end = _cluster.Events.Now + FaultTime;
        var firstPauses = _scenario.BadDisks.Count;
        while (_cluster.Events.Now < end)
        {
            var began = _cluster.Events.Now;
            var limit = firstPauses > 0 ? FirstPauseLimit : PauseLimit;
            Require(Commits(limit), $"no commit for {limit.TotalSeconds} s");
            firstPauses -= _cluster.Events.Now - began > PauseLimit ? 1 : 0;
        }
    }

    private void CheckStable()
    {
        var leader = _cluster.Leader;
        Require(leader is not null && DiskOf(leader) is null, "no monitor with a good disk leads");
        var epoch = leader!.Member!.View.Epoch;
        var end = _cluster.Events.Now + SettleTime;
        while (_cluster.Events.Now < end)
        {
            Require(Commits(TimeSpan.FromSeconds(1)), "a write waits for a bad disk");
            Require(_cluster.Leader?.Member!.View.Epoch == epoch, "another election during the fault");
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
            Require(Commits(limit), "no commit in a majority that needs a bad disk");
        }

        if (_scenario.BadDisks.All(IsAlwaysFailing))
        {
            Require(_cluster.Leader is { } leader && DiskOf(leader) is null, "a bad disk leads although a good one could");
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
        var isRestored = WriteUntil(ReturnLimit, () => _cluster.Leader is { } leader
            && leader.Member!.View.Quorum.Count == layout.Size
            && (layout.PrefersConnected ? layout.MayLead(leader.Index) : leader.Index == best));
        Require(isRestored, "the quorum is incomplete or has the wrong leader after the repair");
    }

    private static bool IsAlwaysFailing(BadDisk disk) =>
        disk.Pattern == DiskPattern.Hanging || (disk.Pattern == DiskPattern.Always && disk.Sync.TotalSeconds >= 1);

    private BadDisk? DiskOf(MemberProcess member) => _scenario.BadDisks.FirstOrDefault(disk => disk.Rank == member.Index);

    private TimeSpan SyncTime(MemberProcess member)
    {
        var sync = _badSince is { } since ? DiskOf(member)?.NextSync(_cluster.Events.Now - since, _random) : null;
        return sync > FastSync ? sync.Value : FastSync;
    }

    private bool Commits(TimeSpan limit)
    {
        var before = _cluster.Checker.Commits;
        return WriteUntil(limit, () => _cluster.Checker.Commits > before);
    }

    /// <summary>Writes through the monitors with good disks, and returns whether the condition held within the limit.</summary>
    private bool WriteUntil(TimeSpan limit, Func<bool> isDone)
    {
        var end = _cluster.Events.Now + limit;
        while (!isDone() && _cluster.Events.Now < end)
        {
            var members = Good.FindAll(static member => member.Member!.View.Quorum.Count > 0);
            if (members.Count > 0)
            {
                var request = new ClientRequest(1, ++_writes, 1, OperationKind.Set, "alpha", $"value {_writes}");
                _cluster.SendFromClient(_random.Pick(members), request, static _ => { });
            }

            Simulator.RunUntil(_cluster, _cluster.Events.Now + WriteInterval);
        }

        return isDone();
    }

    private void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            var seconds = (int)_cluster.Events.Now.TotalSeconds;
            throw new InvariantException($"(progress) {otherwise} at {seconds} s: {Liveness.Describe(_cluster)}");
        }
    }
}
