using MgrPlatform.Consensus.Messages;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class BrokenLinkTests
{
    [Theory]
    [InlineData("a", "b", "c", true)]
    [InlineData("a", "c", "b", false)]
    [InlineData("b", "c", "a", true)]
    public void Health_names_a_broken_link_until_it_is_repaired(string one, string other, string third, bool isCutBothWays)
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Cuts.UnionWith(isCutBothWays ? [(one, other), (other, one)] : [(one, other)]);
        Assert.DoesNotContain("MON_NETSPLIT", HealthAfter(cluster, 6, third), StringComparison.Ordinal);

        Assert.Contains(
            $"[WRN] MON_NETSPLIT: 1 network partition detected\n    Netsplit detected between mon.{one} and mon.{other}",
            HealthAfter(cluster, 8, third),
            StringComparison.Ordinal);

        cluster.Cuts.Clear();
        Assert.DoesNotContain("MON_", HealthAfter(cluster, 7, third), StringComparison.Ordinal);
    }

    [Fact]
    public void Health_names_a_flapping_link_also_while_it_is_up()
    {
        var cluster = new TestQuorum(3).Start();
        for (var flap = 0; flap < 4; flap++)
        {
            cluster.Cuts.UnionWith([("a", "b"), ("b", "a")]);
            cluster.Pass(TimeSpan.FromSeconds(3));
            cluster.Cuts.Clear();
            cluster.Pass(TimeSpan.FromSeconds(2));
        }

        Assert.Contains("Netsplit detected between mon.a and mon.b", HealthAfter(cluster, 0, "c"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_monitor_that_is_left_out_logs_the_link_once()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Cuts.UnionWith([("a", "b"), ("b", "a")]);
        cluster.Pass(TimeSpan.FromSeconds(15));
        List<MonitorEffect.Report> log = [];
        cluster.OnStep = (monitor, effects) => log.AddRange(monitor.Context.IsInQuorum ? [] : effects.OfType<MonitorEffect.Report>());

        cluster.Pass(TimeSpan.FromSeconds(40));

        var line = Assert.Single(log, static line => line.Level >= LogLevel.Information);
        Assert.EndsWith("check the network and the firewall between mon.a and mon.b", line.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_stopped_monitor_is_not_a_broken_link()
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Kill("a");

        var health = HealthAfter(cluster, 15, "c");

        Assert.Contains("MON_DOWN", health, StringComparison.Ordinal);
        Assert.DoesNotContain("MON_NETSPLIT", health, StringComparison.Ordinal);
    }

    [Fact]
    public void A_link_report_of_format_1_is_the_padding_of_a_ping()
    {
        var stored = Convert.FromHexString(
            "06" + "0000000000000000" + "00000000" + "1A000000"
            + "01" + "07000000" + "0100000002000000" + "020000000200000004000000" + "01");
        var ping = new PingMessage(TimeSpan.Zero, PingKind.LinksChanged) { Links = new LinkReport(7, [2], [2, 4], IsInMinority: true) };
        var reader = new WireReader(stored);

        Assert.Equal(ping, WireMapping.FromWire(MMonPing.Decode(ref reader, 1)));
        Assert.Equal(stored, MessageCodec.EncodeFront(WireMapping.ToWire(ping, EntityAddressVector.Empty), Features.Default).ToArray());
    }

    private static string HealthAfter(TestQuorum cluster, int seconds, string monitor)
    {
        cluster.Pass(TimeSpan.FromSeconds(seconds));
        return cluster.Connect(monitor).Run("health", "detail", "detail").Output;
    }
}
