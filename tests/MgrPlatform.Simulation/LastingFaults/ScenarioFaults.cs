using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>Applies the faults of a <see cref="Scenario"/> to a cluster, and keeps them in place until <see cref="Repair"/>.</summary>
internal sealed class ScenarioFaults(Cluster cluster, Scenario scenario, Randomness random)
{
    // A link or a process that works for longer counts as repaired, and the quorum rightly holds an election to admit it.
    private static readonly TimeSpan LongestPhase = TimeSpan.FromSeconds(3);

    // The peers may not notice a shorter outage, and then see one long working phase.
    private static readonly TimeSpan ShortestPhase = TimeSpan.FromSeconds(1);

    private bool _isBroken;
    private bool _isRepaired;

    public void Apply()
    {
        foreach (var (from, to) in scenario.Cuts)
        {
            cluster.Network.Block(cluster.Members[from], cluster.Members[to]);
        }

        cluster.Members[scenario.Victim].IsDiskFull = scenario.Instability == Instability.FullDisk;
        Alternate();
    }

    public void Repair()
    {
        _isRepaired = true;
        foreach (var (from, to) in scenario.Cuts)
        {
            cluster.Network.Unblock(cluster.Members[from], cluster.Members[to]);
        }

        if (_isBroken)
        {
            Toggle();
        }

        cluster.Members[scenario.Victim].IsDiskFull = false;
        cluster.Events.After(ShortestPhase, cluster.Members[scenario.Victim].Start); // A failed write may still make it exit.
    }

    private void Alternate()
    {
        if (!_isRepaired && scenario.Instability != Instability.None)
        {
            Toggle();
            cluster.Events.After(random.Between(ShortestPhase, LongestPhase), Alternate);
        }
    }

    private void Toggle()
    {
        _isBroken = !_isBroken;
        cluster.Trace($"*** {scenario.Instability} {(_isBroken ? "fails" : "recovers")}");
        var victim = cluster.Members[scenario.Victim];
        var peer = cluster.Members[scenario.Peer];
        switch (scenario.Instability)
        {
            case Instability.FlappingLink when _isBroken:
                cluster.Network.Block(victim, peer);
                cluster.Network.Block(peer, victim);
                break;
            case Instability.FlappingLink:
                cluster.Network.Unblock(victim, peer);
                cluster.Network.Unblock(peer, victim);
                break;
            case Instability.RestartLoop when _isBroken:
                victim.Crash();
                break;
            default:
                victim.Start();
                break;
        }
    }
}
