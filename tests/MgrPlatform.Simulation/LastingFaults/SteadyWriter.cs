using MgrPlatform.Simulation.Checkers;
using MgrPlatform.Simulation.Clients;
using MgrPlatform.Simulation.Members;
using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>Advances the time while it sends four writes a second, through those of the given monitors that are in a quorum.</summary>
internal sealed class SteadyWriter(Cluster cluster, Randomness random, Func<List<MemberProcess>> monitors)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private long _writes;

    public bool Commits(TimeSpan limit)
    {
        var before = cluster.Checker.Commits;
        return WriteUntil(limit, () => cluster.Checker.Commits > before);
    }

    public void WriteFor(TimeSpan time) => WriteUntil(time, static () => false);

    /// <summary>Returns whether the condition held within the limit.</summary>
    public bool WriteUntil(TimeSpan limit, Func<bool> isDone)
    {
        var end = cluster.Events.Now + limit;
        while (!isDone() && cluster.Events.Now < end)
        {
            var members = monitors().FindAll(static member => member.Member!.View.Quorum.Count > 0);
            if (members.Count > 0)
            {
                var request = new ClientRequest(1, ++_writes, 1, OperationKind.Set, "alpha", $"value {_writes}");
                cluster.SendFromClient(random.Pick(members), request, static _ => { });
            }

            Simulator.RunUntil(cluster, cluster.Events.Now + Interval);
        }

        return isDone();
    }

    public void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            var seconds = (int)cluster.Events.Now.TotalSeconds;
            throw new InvariantException($"(progress) {otherwise} at {seconds} s: {Liveness.Describe(cluster)}");
        }
    }
}
