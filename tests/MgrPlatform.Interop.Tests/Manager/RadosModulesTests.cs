using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Ceph's own modules that are clients of the cluster themselves, loaded by our manager.</summary>
public sealed class RadosModulesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task Subvolumes_and_images_are_managed_and_module_clients_are_blocklisted_on_failover()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(new ClusterPlan(CephRelease.Pacific) { HasManager = false }, Token);
        await using var ours = await ManagerProcess.StartAsync(
            cluster, "y", Token, "--plugin-path", "/usr/share/ceph/mgr", "--python", "/usr/bin/python3");
        await ours.UntilAvailableAsync(Token);

        await cluster.UntilDoneAsync("fs subvolume create cephfs mine --size 1000000", Token);
        Assert.Equal("mine", Name(await cluster.AskAsync("fs subvolume ls cephfs -f json", Token)));
        Assert.StartsWith(
            "/volumes/_nogroup/mine/", await cluster.AskAsync("fs subvolume getpath cephfs mine", Token), StringComparison.Ordinal);
        await cluster.AskAsync("fs subvolume rm cephfs mine", Token);
        Assert.Equal("[]", (await cluster.AskAsync("fs subvolume ls cephfs -f json", Token)).Trim());
        await cluster.UntilDoneAsync("rbd task list", Token);

        var clients = Clients(await Eventually.SeeAsync(
            () => cluster.AskAsync("mgr dump -f json", Token),
            static map => Clients(map).Any(static client => client.Name == "volumes")
                && Clients(map).Any(static client => client.Name == "rbd_support"),
            "the monitors know the modules' clients",
            Token));
        await cluster.AskAsync("mgr fail y", Token);

        var blocklist = await cluster.AskAsync("osd blocklist ls", Token);
        Assert.All(clients, client => Assert.Contains(client.Address, blocklist, StringComparison.Ordinal));
        await ours.UntilAvailableAsync(Token);
        await cluster.UntilDoneAsync("fs subvolume create cephfs again", Token); // With a new client.
    }

    private static string? Name(string subvolumes) =>
        Assert.Single(JsonElement.Parse(subvolumes).EnumerateArray().ToList()).GetProperty("name").GetString();

    private static List<(string Name, string Address)> Clients(string map) =>
    [
        .. JsonElement.Parse(map).GetProperty("active_clients").EnumerateArray().Select(static client =>
        {
            var address = client.GetProperty("addrvec")[0];
            return (
                client.GetProperty("name").GetString()!,
                $"{address.GetProperty("addr").GetString()}/{address.GetProperty("nonce").GetUInt32()}");
        }),
    ];
}
