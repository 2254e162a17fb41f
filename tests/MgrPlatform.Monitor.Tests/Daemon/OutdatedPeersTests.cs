using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class OutdatedPeersTests
{
    [Theory]
    [InlineData("a", "0.10.0", "runs mgrp 0.10.0")]
    [InlineData("c", "0.10.0", "runs mgrp 0.10.0")]
    [InlineData("c", "", "runs an early release of mgrp")]
    public void A_monitor_that_is_too_old_is_refused_with_the_remedy_and_joins_once_it_is_upgraded(string old, string version, string text)
    {
        var cluster = new TestQuorum(3).Start();
        List<string> reports = [];
        cluster.OnStep = (_, effects) => reports.AddRange(effects.OfType<MonitorEffect.Report>().Select(static report => report.Text));

        cluster.Kill(old);
        cluster.Restart(old, version);
        cluster.Pass(TimeSpan.FromSeconds(30));

        Assert.False(cluster.Monitors[old].Context.IsInQuorum);
        Assert.Equal(0, cluster.Connect("b").Run("config-key set", "key", "k", "val", "v").Code);
        var refusal = reports.Find(report => report.StartsWith($"mon.{old} at ", StringComparison.Ordinal));
        Assert.Contains(text, refusal, StringComparison.Ordinal);
        Assert.Contains("Upgrade all monitors to 0.11.0 first, or stop all monitors", refusal, StringComparison.Ordinal);

        cluster.Kill(old);
        cluster.Restart(old, "0.11.0");
        cluster.Until(() => cluster.Monitors[old].Context.Quorum.Count == 3);
    }
}
