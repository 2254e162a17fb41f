using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Tests.Daemons;

public sealed class BuiltInCounterPriorityTests
{
    [Fact]
    public void Modules_see_the_priority_that_perf_schema_shows()
    {
        var daemons = new DaemonStateIndex(new ServiceRegistry());
        daemons.SetMetadata(new DaemonKey("mgr", "x"), new Dictionary<string, string> { ["hostname"] = "a" });
        var group = new CounterGroup("mgr", [BuiltInCounter.Count("a", 1, "") with { Nick = "a" }, BuiltInCounter.Count("b", 2, "")]);

        TermCounters.Publish([group], daemons, "x", now: 1);

        var counters = daemons.Find(new DaemonKey("mgr", "x"))!.Counters;
        Assert.Equal((8, 5), (counters["mgr.a"].Schema.Priority, counters["mgr.b"].Schema.Priority));
    }
}
