using MgrPlatform.Monitor.Services.TimeCheck;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Services;

public sealed class TimeCheckTests
{
    [Fact]
    public void The_clocks_are_compared_at_the_configured_interval()
    {
        var cluster = new TestQuorum(3).Start();
        var clocks = cluster.Leader.Context.Service<TimeCheckService>();
        cluster.Pass(TimeSpan.FromSeconds(12));
        Assert.Equal(1UL, clocks.Round / 2);

        cluster.Connect("a").Type("config set mon mon_timecheck_interval 5");
        cluster.Pass(TimeSpan.FromSeconds(12));

        Assert.Equal(4UL, clocks.Round / 2);
    }
}
