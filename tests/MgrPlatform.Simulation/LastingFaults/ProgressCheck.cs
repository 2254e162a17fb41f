using MgrPlatform.Simulation.Checkers;
using MgrPlatform.Simulation.Clients;
using MgrPlatform.Simulation.Members;
using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>
/// Checks progress during a fault: if a monitor can talk both ways with a majority, a quorum forms in time, then holds no more
/// elections, and commits. The safety invariants are checked throughout.
/// </summary>
public sealed class ProgressCheck
{
    private static readonly TimeSpan CutLimit = TimeSpan.FromSeconds(20);

    // The quorum has to see a monitor fail several times before it keeps that monitor out.
    private static readonly TimeSpan InstabilityLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StableTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan WriteLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(8);

    private readonly Scenario _scenario;
    private readonly Cluster _cluster;
    private readonly Randomness _random;
    private long _writes;

    private ProgressCheck(Scenario scenario, ulong seed, SimulationOptions options)
    {
        _scenario = scenario;
        _cluster = new Cluster(seed, options with { Layout = scenario.Layout, Clients = 1 });
        _random = new Randomness(~seed);

        // The check writes in this client's name, because it must choose the monitor and the time of each write.
        _cluster.Clients[0].IsStopped = true;
    }

    /// <summary>Returns the violation, or null if there is none. The seed chooses the timing.</summary>
    public static string? Run(Scenario scenario, ulong seed, SimulationOptions options)
    {
        try
        {
            new ProgressCheck(scenario, seed, options).Run();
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
        WriteFor(StartTime);
        Liveness.CheckQuorum(_cluster);

        _cluster.Trace("*** the faults begin");
        var faults = new ScenarioFaults(_cluster, _scenario, _random.Fork());
        faults.Apply();
        if (_random.Chance(0.3))
        {
            RestartAll();
        }

        WriteFor(_scenario.Instability == Instability.None ? CutLimit : InstabilityLimit);
        if (_scenario.AllowsQuorum)
        {
            CheckStable();
        }

        _cluster.Trace("*** the faults end");
        faults.Repair();
        WriteFor(CutLimit);
        CheckRepaired();
    }

    /// <summary>The monitors then know nothing about their links, and return in a random order.</summary>
    private void RestartAll()
    {
        foreach (var member in _cluster.Members)
        {
            member.Crash();
            _cluster.Events.After(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(2)), member.Start);
        }
    }

    private void CheckStable()
    {
        var leader = _cluster.Leader ?? throw Violation("no leader during the fault");
        var epoch = leader.Member!.View.Epoch;
        var quorum = leader.Member.View.Quorum;
        var end = _cluster.Events.Now + StableTime;
        while (_cluster.Events.Now < end)
        {
            var commits = _cluster.Checker.Commits;
            Write(_cluster.Members[_random.Pick(quorum)]);
            Require(_cluster.Leader?.Member!.View.Epoch == epoch, "another election during the fault");
            Require(_cluster.Checker.Commits > commits, "no commit during the fault");
        }

        var outsiders = Enumerable.Range(0, _scenario.Layout.Size).Except(quorum);
        Require(!outsiders.Any(rank => _scenario.AreLinked(leader.Index, rank)), "a monitor that reaches the leader is left out");

        var hasAllowedLeader = quorum.Any(rank => _scenario.Layout.MayLead(rank) && _scenario.ReachesMajority(rank, quorum));
        Require(_scenario.Layout.MayLead(leader.Index) || !hasAllowedLeader, "a disallowed monitor leads without need");
    }

    private void CheckRepaired()
    {
        Liveness.CheckQuorum(_cluster);
        var layout = _scenario.Layout;
        var leader = _cluster.Leader!.Index;
        Require(layout.MayLead(leader), "a disallowed monitor leads after the repair");
        Require(layout.PrefersConnected || !Enumerable.Range(0, leader).Any(layout.MayLead), "the lowest rank does not lead");
    }

    private void WriteFor(TimeSpan time)
    {
        var end = _cluster.Events.Now + time;
        while (_cluster.Events.Now < end)
        {
            Write(_random.Pick(_cluster.Members));
        }
    }

    private void Write(MemberProcess member)
    {
        var request = new ClientRequest(1, ++_writes, 1, OperationKind.Set, "alpha", $"value {_writes}");
        _cluster.SendFromClient(member, request, static _ => { });
        Simulator.RunUntil(_cluster, _cluster.Events.Now + WriteLimit);
    }

    private void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw Violation(otherwise);
        }
    }

    private InvariantException Violation(string text) => new($"(progress) {text}: {Liveness.Describe(_cluster)}");
}
