using System.Text;
using System.Text.Json;
using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;

namespace MgrPlatform.Monitor.Tests.Scale;

/// <summary>Reads whose time grows with the cluster leave the monitor's loop free.</summary>
public sealed class SlowReadTests
{
    private readonly ManyOsds _osds = new(4);
    private readonly Queue<MonitorEffect.Compute> _work = [];

    public SlowReadTests()
    {
        _osds.SendBoot(1);
        _osds.SendBoot(2);
        _osds.RunAll([new { prefix = "osd setmaxosd", newmax = SlowReads.LargeCluster }]);
        _osds.RunAll([new { prefix = "osd pool create", pool = "p", pg_num = 8 }]);
        _osds.Rest();
        _osds.Cluster.OnStep = (_, effects) => effects.OfType<MonitorEffect.Compute>().ToList().ForEach(_work.Enqueue);
    }

    [Theory]
    [InlineData("report")]
    [InlineData("versions")]
    [InlineData("node ls")]
    [InlineData("osd metadata")]
    [InlineData("osd versions")]
    [InlineData("osd numa-status")]
    [InlineData("osd utilization")]
    public void A_slow_read_shows_the_state_at_its_arrival_despite_later_changes(string prefix)
    {
        var expected = _osds.Admin.Run(prefix);
        _osds.Cluster.Leader.Core.Pressure = new Relaxed();

        var id = _osds.Admin.Ask(prefix);
        _osds.Cluster.Settle();
        _osds.SendBoot(3);
        _osds.Rest();
        Assert.True(_osds.Map.IsUp(3));
        Assert.Null(_osds.Admin.Reply(id));
        FinishWork();

        Assert.Equal(expected.Output, Encoding.UTF8.GetString(_osds.Admin.Reply(id)!.Data.Span));
    }

    [Fact]
    public void One_slow_read_runs_at_a_time_and_a_single_OSD_is_shown_meanwhile()
    {
        _osds.Cluster.Leader.Core.Pressure = new Relaxed();
        ulong[] ids = [_osds.Admin.Ask("report"), _osds.Admin.Ask("osd metadata")];

        Assert.Contains("\"h0\"", _osds.Admin.Run(new { prefix = "osd metadata", id = 1 }).Output, StringComparison.Ordinal);
        FinishWork();
        FinishWork();

        Assert.All(ids, id => Assert.Equal(0, _osds.Admin.Reply(id)?.Result));
        using var all = JsonDocument.Parse(_osds.Admin.Reply(ids[1])!.Data);
        var hasBooted = all.RootElement.EnumerateArray().Select(static osd => osd.TryGetProperty("hostname", out _));
        Assert.Equal([false, true, true, false], hasBooted);
    }

    private void FinishWork()
    {
        var work = Assert.Single(_work);
        _work.Clear();
        _osds.Cluster.Give("a", new MonitorInput.Computed(work.Work()));
        _osds.Cluster.Pass(TimeSpan.FromMilliseconds(10));
    }

    private sealed class Relaxed : ILoopPressure
    {
        public bool IsStepOverdue => false;

        public bool HasMonitorInputs => false;

        public bool HasClientInputs => false;

        public bool IsCongested(long connection) => false;
    }
}
