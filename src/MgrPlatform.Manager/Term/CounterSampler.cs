using MgrPlatform.Configuration;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Manager.Term;

/// <summary>Publishes the manager's own counters to modules, as often as other daemons report theirs. Owned by the term's loop.</summary>
internal sealed class CounterSampler(TermServer server, ModuleHost host, DaemonStateIndex daemons, ClusterState state, string managerId)
{
    private TimeSpan _untilNext;

    public void SampleOnNextTick() => _untilNext = TimeSpan.Zero;

    public void OnTick(TimeSpan period, DateTimeOffset now)
    {
        _untilNext -= period;
        if (_untilNext <= TimeSpan.Zero)
        {
            _untilNext = state.Config.Get(ManagerKeys.StatsPeriod);
            TermCounters.Publish(server.ReadCounters(host), daemons, managerId, UnixSeconds.Of(now));
        }
    }
}
