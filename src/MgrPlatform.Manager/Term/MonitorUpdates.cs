using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Scaling;
using MgrPlatform.Manager.State;

namespace MgrPlatform.Manager.Term;

/// <summary>Sends each tick's option queries, report and <c>pg_num</c> changes to the monitors. Owned by the term's loop.</summary>
internal sealed class MonitorUpdates(
    OptionLearner learner,
    MonitorReporter reporter,
    PoolSteering steering,
    ClusterState state,
    DaemonStateIndex daemons,
    CancellationToken stopping)
{
    public async Task SendAsync(PgMapSnapshot map, DateTimeOffset now)
    {
        learner.Follow(state.MonMap, daemons, stopping);
        await reporter.ReportAsync(map, now);
        steering.Follow(map, new PgNumberOptions(state.Config), stopping);
    }

    /// <summary>Completes when no command is in progress.</summary>
    public async Task WhenDoneAsync()
    {
        await learner.Learning;
        await steering.WhenDoneAsync();
    }
}
