using MgrPlatform.Simulation.Clients;
using MgrPlatform.Simulation.Faults;
using MgrPlatform.Simulation.Members;

namespace MgrPlatform.Simulation.Checkers;

/// <summary>What a quorum must achieve while its disks and links stay slow. Limits are in rounds of one sync and one round trip.</summary>
public sealed class SlowLiveness(Cluster cluster, SlowHardware hardware)
{
    private long _lastReadId;

    private List<MemberProcess> Members => [.. cluster.Members.Where(member => cluster.NewestMap.RankOf(member.Address) >= 0)];

    /// <summary>Call when all other faults are repaired. Leaves the clients stopped and served.</summary>
    public void Check()
    {
        Members.ForEach(static member => member.Start()); // A stop that waited for a sync may have come after the repair.
        Pass(Limit(20, rounds: 30));
        CheckStable();
        if (Members.Count >= 3)
        {
            CheckFailover("crash", static leader => leader.Crash(), Limit(5, rounds: 14));
            CheckFailover("pause", static leader => leader.Pause(), Limit(5, rounds: 14));
            CheckFailover("hung disk", leader => hardware.Hung = leader, Limit(15, rounds: 16));
            CheckFailover("pause while the disks recover", PauseAndRepairDisks, Limit(5, rounds: 14));
        }

        cluster.Clients.ForEach(static client => client.IsStopped = true);
        Await("serving the last requests", Limit(5, rounds: 10), () => cluster.Clients.All(static client => client.IsIdle));
        Pass(Limit(0, rounds: 3));
    }

    /// <summary>No election, even when the disks turn slow suddenly, and every member and client makes progress.</summary>
    private void CheckStable()
    {
        Liveness.CheckQuorum(cluster);
        var epoch = cluster.Leader!.Member!.View.Epoch;
        hardware.AreDisksHealthy = true;
        Pass(TimeSpan.FromSeconds(20));
        hardware.AreDisksHealthy = false;
        for (var repeat = 0; repeat < 3; repeat++)
        {
            var before = cluster.Clients.ToDictionary(static client => client, static client => client.Completed);
            Await("serving every client", Limit(8, rounds: 8), () => cluster.Clients.All(client => client.Completed > before[client]));
            foreach (var member in Members)
            {
                var reads = member.Member!.ReadsServed;
                member.Deliver(10, 0, life => life.Request(NextRead(), member.LocalTime));
                Await($"a read at {member.Name}", Limit(3, rounds: 6), () => member.Member!.ReadsServed > reads);
            }
        }

        if (cluster.Leader?.Member!.View.Epoch != epoch)
        {
            throw new InvariantException($"(liveness) an election without a fault, with {hardware}");
        }
    }

    // No client has a request with a negative ID, so the reply is ignored.
    private ClientRequest NextRead() => new(1, --_lastReadId, 1, OperationKind.Get, "alpha", "");

    private void CheckFailover(string fault, Action<MemberProcess> inflict, TimeSpan limit)
    {
        var old = cluster.Leader!;
        inflict(old);
        if (hardware.Hung == old)
        {
            Await("the next sync", TimeSpan.FromMinutes(1), () => old.Disk!.IsBusy);
        }

        cluster.Trace($"*** leader's {fault}");
        Await($"the failover after a {fault}", limit, () => cluster.Leader is { } next && next != old && IsReadable(next));
        var commits = cluster.Checker.Commits;
        Await("a commit", Limit(20, rounds: 6), () => cluster.Checker.Commits > commits);
        hardware.Hung = null;
        old.Crash();
        old.Start();
        Pass(Limit(10, rounds: 20));
        Liveness.CheckQuorum(cluster);
    }

    /// <summary>The next quorum then forms quickly, while the old leader still holds a lease that was sized for slow disks.</summary>
    private void PauseAndRepairDisks(MemberProcess leader)
    {
        leader.Pause();
        hardware.AreDisksHealthy = true;
    }

    private static bool IsReadable(MemberProcess member) => member.Member!.View.IsReadable(member.LocalTime);

    private TimeSpan Limit(int seconds, int rounds) =>
        TimeSpan.FromSeconds(seconds) + ((hardware.MaxSync + (2 * hardware.MaxLinkDelay)) * rounds);

    private void Await(string what, TimeSpan limit, Func<bool> isDone)
    {
        var end = cluster.Events.Now + limit;
        while (!isDone())
        {
            if (!cluster.Events.RunNext(end))
            {
                throw new InvariantException($"(liveness) {what} took more than {limit.TotalSeconds:0.#} s, with {hardware}");
            }
        }
    }

    private void Pass(TimeSpan time) => Simulator.RunUntil(cluster, cluster.Events.Now + time);
}
