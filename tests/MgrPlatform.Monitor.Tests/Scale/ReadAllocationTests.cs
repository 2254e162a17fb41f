using MgrPlatform.Monitor.Connections;
using MgrPlatform.Monitor.Services.Log;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Tests.Scale;

/// <summary>What reads allocate for each OSD, key or option, besides the reply itself.</summary>
public sealed class ReadAllocationTests
{
    private const int Count = 100;

    private static readonly ManyOsds Osds = CreateCluster();

    [Theory]
    [InlineData("osd dump")]
    [InlineData("osd info")]
    [InlineData("auth ls")]
    [InlineData("osd metadata")]
    [InlineData("osd versions")]
    [InlineData("node ls")]
    public void A_command_allocates_little_per_OSD(string prefix)
    {
        var allocated = AllocatedBy(new MMonCommand(0, TestQuorum.Fsid, [$$"""{"prefix": "{{prefix}}"}"""]));

        Assert.Equal(0, Osds.Admin.All<MMonCommandAck>()[^1].Result);
        Assert.InRange(allocated / Count, 0, 600);
    }

    [Theory]
    [InlineData("config help")]
    [InlineData("config show")]
    public void A_list_of_all_options_builds_no_JSON_tree(string prefix)
    {
        var allocated = AllocatedBy(new MCommand(TestQuorum.Fsid, [$$"""{"prefix": "{{prefix}}"}"""]));

        Assert.Equal(0, Osds.Admin.All<MCommandReply>()[^1].Result);
        Assert.InRange(allocated / 1024, 0, 50);
    }

    [Fact]
    public void The_last_log_lines_are_found_without_reading_older_ones()
    {
        var visited = 0;

        var lines = Osds.Cluster.Leader.Service<LogService>().History.Last(5, _ => ++visited > 0, "cluster").ToList();

        Assert.Equal((5, 5), (lines.Count, visited));
    }

    [Fact]
    public void Clients_with_the_same_features_share_the_encoding_of_the_newest_full_map()
    {
        var cache = new FullMapCache();
        var first = FetchFullMap();
        var encoded = cache.Encode(first, Features.Default);
        Assert.Equal(MessageCodec.EncodeFront(first), encoded?.ToArray());
        Assert.True(encoded.Equals(cache.Encode(FetchFullMap(), Features.Default))); // The same memory.

        var oldKernel = Features.ServerLuminous;
        Assert.NotEqual(encoded?.ToArray(), cache.Encode(first, oldKernel)?.ToArray());

        Osds.RunAll([new { prefix = "osd set", key = "noout" }]);
        var next = FetchFullMap();
        Assert.Equal(MessageCodec.EncodeFront(next), cache.Encode(next, Features.Default)?.ToArray());
        Assert.Null(cache.Encode(first with { Newest = next.Newest }, Features.Default));
    }

    private static MOSDMap FetchFullMap()
    {
        var client = Osds.Cluster.Connect("a");
        client.Subscribe("osdmap", isOnce: true);
        Osds.Cluster.Until(() => client.All<MOSDMap>().Count > 0);
        return client.All<MOSDMap>()[0];
    }

    private static long AllocatedBy(Message request)
    {
        Send(); // Fills the buffer pools and loads the option tables.
        var before = Allocations.OfThisThread();
        var replyLength = Send();
        return Allocations.OfThisThread() - before - replyLength;

        int Send()
        {
            Osds.Admin.Received.Clear();
            Osds.Admin.Send(request);
            Osds.Cluster.Until(static () => Osds.Admin.Received.Count > 0);
            return Osds.Admin.Received[0].Data.Length;
        }
    }

    private static ManyOsds CreateCluster()
    {
        var metadata = Enumerable.Range(0, 50).ToDictionary(static index => $"key{index}", static index => $"value{index}");
        var osds = new ManyOsds(Count) { Metadata = metadata }.BootAll();
        string[] caps = ["mon", "allow profile osd", "mgr", "allow profile osd", "osd", "allow *"];
        osds.RunAll(Enumerable.Range(0, Count).Select(id => new { prefix = "auth add", entity = $"osd.{id}", caps }));
        osds.Rest();
        return osds;
    }
}
