using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary><c>osd getmap</c> and <c>osd getcrushmap</c>, whose replies are cached.</summary>
public sealed class MapDownloadTests
{
    [Fact]
    public void A_download_after_a_change_returns_the_new_map()
    {
        var cluster = new TestQuorum(1).Start();
        var client = cluster.Connect("a");
        var service = cluster.Leader.Context.Service<OsdMapService>();
        foreach (var rack in (string[])["first", "second"])
        {
            client.Type($"osd crush add-bucket {rack} rack");
            Assert.NotNull(service.Map.Client.Crush!.FindItem(rack));
            for (var call = 0; call < 2; call++)
            {
                Assert.Equal(service.GetFull(service.Map.Epoch), Download(client, "osd getmap"));
                Assert.Equal(WireWriter.Encode(service.Map.Client.Crush!), Download(client, "osd getcrushmap"));
            }
        }
    }

    private static byte[] Download(TestClient client, string prefix)
    {
        var transaction = client.Ask(prefix);
        client.Run("fsid"); // Runs the cluster until the earlier reply has arrived.
        return client.Reply(transaction)!.Data.ToArray();
    }
}
