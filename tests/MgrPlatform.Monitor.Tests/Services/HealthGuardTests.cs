using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.TimeCheck;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Services;

/// <summary>A check of the monitors and its mute are cleared only by a report, and not because a new leader has none yet.</summary>
public sealed class HealthGuardTests
{
    private readonly TestQuorum _cluster = new TestQuorum(3).Start();

    private HealthService Health => _cluster.Leader.Service<HealthService>();

    private TimeCheckService Clocks => _cluster.Leader.Context.Service<TimeCheckService>();

    [Fact]
    public void A_muted_disk_warning_stays_until_the_members_have_reported()
    {
        Measure("c", available: 20);
        _cluster.Connect("a").Type("health mute MON_DISK_LOW");

        Health.OnRestart();
        Measure("a", available: 90);
        Measure("b", available: 90);
        Assert.Contains("MON_DISK_LOW", Health.Mutes);

        Measure("c", available: 90);
        Assert.Empty(Health.Mutes);
    }

    [Fact]
    public void A_muted_clock_skew_stays_until_the_clocks_have_been_measured()
    {
        PassTicks();
        Clocks.Skews[2] = 1;
        PassTicks();
        _cluster.Connect("a").Type("health mute MON_CLOCK_SKEW");

        Clocks.OnRestart();
        PassTicks();
        Assert.Contains("MON_CLOCK_SKEW", Health.Mutes);

        Clocks.OnActive();
        PassTicks();
        Assert.Empty(Health.Mutes);
    }

    private void Measure(string monitor, int available)
    {
        _cluster.Give(monitor, new MonitorInput.SpaceMeasured(new StoreSpace(0, 100, available)));
        PassTicks();
    }

    private void PassTicks() => _cluster.Pass(_cluster.Options.TickInterval * 5);
}
