using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Log;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Tests.Services;

/// <summary>How long histories are sent and trimmed.</summary>
public sealed class CatchUpTests : ILoopPressure
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(0.1);

    private readonly TestQuorum _cluster = new TestQuorum(3).Start();
    private readonly TestClient _admin;
    private TestClient _reader;
    private bool _isReading;

    public CatchUpTests()
    {
        _admin = _cluster.Connect("a");
        _reader = _cluster.Connect("b");
        _cluster.Monitors["b"].Core.Pressure = this;
    }

    bool ILoopPressure.IsStepOverdue => false;

    bool ILoopPressure.HasMonitorInputs => false;

    bool ILoopPressure.HasClientInputs => false;

    private OsdMapService Osds => _cluster.Leader.Service<OsdMapService>();

    private IEnumerable<int> ReceivedEpochs =>
        _reader.All<MOSDMap>().SelectMany(static maps => maps.Maps.Keys.Concat(maps.Incrementals.Keys)).Select(static epoch => (int)epoch);

    bool ILoopPressure.IsCongested(long connection) => !_isReading && _reader.Received.Count > 0;

    [Theory]
    [InlineData("client.x")]
    [InlineData("mgr.x")]
    public void A_subscriber_gets_each_epoch_once_as_it_reads(string name)
    {
        _reader = _cluster.Connect("b", name, "allow *", 5001);
        AddEpochs(100);

        _reader.Subscribe("osdmap", start: 1);
        AddEpochs(3);
        Assert.Equal(Enumerable.Range(1, 40), ReceivedEpochs);

        ReadAll();
        Assert.Equal(Enumerable.Range(1, (int)Osds.LastCommitted), ReceivedEpochs);
    }

    [Fact]
    public void A_one_time_subscriber_gets_one_message()
    {
        AddEpochs(50);

        _reader.Subscribe("osdmap", start: 1, isOnce: true);
        ReadAll();

        Assert.Equal(Osds.LastCommitted, Assert.Single(_reader.All<MOSDMap>()).Newest);
    }

    [Fact]
    public void Large_maps_are_sent_in_pieces_of_about_one_mebibyte()
    {
        _admin.Type($"osd crush add-bucket {new string('x', 400_000)} host");
        var first = Osds.Map.Epoch;
        _admin.TypeAll([.. Enumerable.Range(0, 5).Select(static i => $"osd crush add-bucket h{i} host")]);

        _reader.Subscribe("osdmap", start: first);
        _reader.Send(new MMonGetOSDMap(0, first, first + 5, 0, 0));
        ReadAll();

        Assert.Equal([3, 3, 3], _reader.All<MOSDMap>().Select(static maps => maps.Maps.Count + maps.Incrementals.Count));
    }

    [Fact]
    public void The_requests_of_a_congested_OSD_share_one_reply()
    {
        AddEpochs(3);
        _reader = _cluster.Connect("b", "osd.0", "allow profile osd", 5001);

        for (var i = 0; i < 10; i++)
        {
            _reader.Send(new MOSDAlive(1, 1));
        }

        _cluster.Pass(Moment);
        Assert.Single(_reader.All<MOSDMap>());
        ReadAll();
        Assert.Equal(2, _reader.All<MOSDMap>().Count);
    }

    [Fact]
    public void The_cluster_log_is_sent_as_the_subscriber_reads()
    {
        var text = new string('x', 60_000);
        var first = _cluster.Leader.Service<LogService>().LastCommitted;
        _admin.TypeAll([.. Enumerable.Repeat($"log {text}", 30)]);

        _reader.Subscribe("log-info", start: first);
        _cluster.Pass(Moment);
        Assert.InRange(CountLines(), 1, 18);

        ReadAll();
        Assert.Equal(30, CountLines());

        int CountLines() => _reader.All<MLog>().SelectMany(static log => log.Entries).Count(entry => entry.Message == text);
    }

    [Fact]
    public void Old_maps_are_trimmed_without_a_new_epoch_and_a_slow_subscriber_skips_them()
    {
        AddEpochs(60);
        var newest = (int)Osds.LastCommitted;
        _reader.Subscribe("osdmap", start: 1);

        _admin.TypeAll(
            "config set mon paxos_service_trim_max 20",
            "config set mon paxos_service_trim_min 1",
            "config set mon mon_min_osdmap_epochs 5");
        _cluster.Pass(TimeSpan.FromSeconds(5));
        ReadAll();

        Assert.All(_cluster.Monitors.Values, monitor => Assert.Null(monitor.Service<OsdMapService>().GetFull((ulong)newest - 6)));
        Assert.Equal([.. Enumerable.Range(1, 40), .. Enumerable.Range(newest - 5, 6)], ReceivedEpochs);
    }

    private void AddEpochs(int count) => _admin.TypeAll([.. Enumerable.Repeat("osd set noscrub", count)]);

    private void ReadAll()
    {
        _isReading = true;
        _cluster.Pass(Moment);
    }
}
