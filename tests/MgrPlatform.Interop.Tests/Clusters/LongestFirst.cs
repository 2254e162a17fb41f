using MgrPlatform.Interop.Tests.Clusters;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(LongestFirst))]

namespace MgrPlatform.Interop.Tests.Clusters;

/// <summary>Classes that take minutes begin first: the run ends when all of them have ended, and none of them alone.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    // By CI's table of the slowest classes.
    private static readonly string[] Longest =
    [
        nameof(Commands.OneMonitorCommandTests), PacificCollection.Name, nameof(Manager.MainLinesTests),
        nameof(Monitors.StorageOnOurMonitorsTests), nameof(Manager.HotLoadedModulesTests), nameof(Clients.DisturbanceTests),
        nameof(Manager.LargeClusterTests),
    ];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(static collection => Rank(collection.TestCollectionDisplayName))];

    private static int Rank(string name)
    {
        var rank = Array.FindIndex(Longest, part => name.Contains(part, StringComparison.Ordinal));
        return rank < 0 ? Longest.Length : rank;
    }
}
