using MgrPlatform.Monitor.Services.Mgr;

namespace MgrPlatform.Monitor.Tests.Migration;

public sealed class AlwaysOnModulesTests
{
    [Theory]
    [InlineData("pacific", "pacific", false)]
    [InlineData("pacific", "reef", true)]
    [InlineData("pacific", null, true)]
    [InlineData("tentacle", "tentacle", false)]
    [InlineData("tentacle", null, false)]
    public void The_list_of_an_imported_cluster_changes_only_when_no_manager_restarts_needlessly(string store, string? active, bool changes)
    {
        var map = CephSample.Load(store).MgrMap with { ActiveGid = active is null ? 0UL : 4100, ActiveName = "x" };

        Assert.Equal(changes, AlwaysOnModules.NeedUpdate(map, _ => new Dictionary<string, string> { ["ceph_release"] = active ?? "" }));
    }
}
