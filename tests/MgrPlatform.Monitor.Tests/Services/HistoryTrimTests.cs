using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Tests.Services;

/// <summary>Unlike OSD maps, the versions of these services are trimmed by count, because no subscriber needs an old one.</summary>
public sealed class HistoryTrimTests
{
    private const int Changes = 270;
    private const ulong Kept = 10;

    private readonly TestQuorum _cluster =
        new TestQuorum(1, options: new MonitorOptions { MapVersionsKept = Kept, KvVersionsKept = Kept }).Start();

    [Theory]
    [InlineData("fsmap", "fs flag set enable_multiple true", typeof(MFSMap))]
    [InlineData("mgrmap", "mgr set down false", typeof(MMgrMap))]
    [InlineData("monmap", "mon set-weight a 1", typeof(MMonMap))]
    public void A_subscriber_of_a_trimmed_epoch_gets_the_full_map(string subscription, string command, Type message)
    {
        var client = _cluster.Connect("a");
        client.TypeAll([.. Enumerable.Repeat(command, Changes)]);
        var service = _cluster.Leader.Context.PaxosServices.Single(each => each.Offers(subscription));
        Assert.InRange(service.FirstCommitted, 3UL, service.LastCommitted - Kept);
        client.Received.Clear();

        client.Subscribe(subscription, start: 2);

        Assert.Single(client.Received, message.IsInstanceOfType);
    }

    [Fact]
    public void A_subscriber_of_a_trimmed_version_gets_all_keys()
    {
        var client = _cluster.Connect("a");
        client.TypeAll([.. Enumerable.Range(0, Changes).Select(static i => $"config-key set k/{i} v")]);
        Assert.True(_cluster.Leader.Service<KvService>().FirstCommitted > 10);

        client.Subscribe("kv:k/", start: 10);

        var (_, _, isIncremental, values) = Assert.Single(client.All<MKVData>());
        Assert.Equal((false, Changes), (isIncremental, values.Count));
    }
}
