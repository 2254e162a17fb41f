using MgrPlatform.Simulation.Bugs;
using MgrPlatform.Simulation.LastingFaults;
using MgrPlatform.Simulation.Members;

namespace MgrPlatform.Simulation;

/// <summary>How long a seed runs, and what is wrong with it on purpose.</summary>
public sealed record SimulationOptions
{
    /// <summary>With faults; healing and convergence follow.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(300);

    /// <summary>The mean time between two faults.</summary>
    public TimeSpan FaultInterval { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Something happens each time, and some of it is aimed at one rule of the machine. False: the mix as it was at first, so that a seed
    /// which was broken under it stays the same run.
    /// </summary>
    public bool AreFaultsAimed { get; init; } = true;

    /// <summary>Whether the seed also chooses an election strategy, and members that should not lead.</summary>
    public bool VariesStrategy { get; init; }

    /// <summary>The cluster's size and election strategy. By default the seed chooses them.</summary>
    public ClusterLayout? Layout { get; init; }

    /// <summary>Whether the seed also chooses slow disks and links, which are never repaired.</summary>
    public bool IsSlow { get; init; }

    /// <summary>If set, it chooses the length of each sync, and a sync blocks its member as in the daemon.</summary>
    public Func<MemberProcess, TimeSpan>? SyncTime { get; init; }

    /// <summary>What a seed must have borne to count: 20 faults in five minutes, and as many for each minute otherwise.</summary>
    public int MinFaults => (int)(Duration.TotalMinutes * 4);

    /// <summary>Told what happens, line by line; for reading one seed.</summary>
    public Action<string>? Trace { get; init; }

    public int Clients { get; init; } = 4;

    /// <summary>Created each time a member starts.</summary>
    public Func<PlantedBug> Bug { get; init; } = static () => new NoBug();

    /// <summary>How many Paxos versions the monitors keep. By default the seed chooses, and mostly very few.</summary>
    public int? KeptVersions { get; init; }
}
