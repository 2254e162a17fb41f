using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class FullRatioTests
{
    [Theory]
    [InlineData(85)]
    [InlineData(-0.5)]
    public void A_ratio_out_of_range_is_refused(double ratio)
    {
        var cluster = new OsdCluster(1);

        Assert.Equal(-22, cluster.Leader.Command("osd set-full-ratio", ("ratio", ratio)).Code);
        Assert.Equal(0.95f, cluster.Map.Daemons.FullRatio);
    }

    [Fact]
    public void Out_of_order_ratios_raise_a_health_error_with_the_effective_values()
    {
        var cluster = new OsdCluster(1);
        Assert.DoesNotContain("OSD_OUT_OF_ORDER_FULL", cluster.Service.HealthChecks.Keys);

        cluster.Leader.Command("osd set-nearfull-ratio", ("ratio", 0.99));
        cluster.Leader.Command("osd set-full-ratio", ("ratio", 0.8));

        var check = cluster.Service.HealthChecks["OSD_OUT_OF_ORDER_FULL"];
        Assert.Equal((HealthSeverity.Error, "full ratio(s) out of order"), (check.Severity, check.Summary));
        Assert.Equal(
            [
                "backfillfull_ratio (0.9) < nearfull_ratio (0.99), increased", "full_ratio (0.8) < backfillfull_ratio (0.99), increased",
                "osd_failsafe_full_ratio (0.97) < full_ratio (0.99), increased",
            ],
            check.Detail);
    }
}
