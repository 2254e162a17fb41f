using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Fleet;
using MgrPlatform.Interop.Tests.Clients;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Ceph's devicehealth with disks that answer. A recorded OSD has them; it is in no CRUSH bucket and gets no groups.</summary>
[Trait("matrix", "full")]
public sealed class DeviceHealthTests
{
    // Made for this test, in smartctl's form.
    private const string Smart = """
        {
          "NVME_1": {"device": {"protocol": "NVMe"}, "nvme_smart_health_information_log": {"percentage_used": 7, "media_errors": 0}},
          "SSD_2": {"device": {"protocol": "ATA"}, "rotation_rate": 0,
                    "ata_device_statistics": {"pages": [{"number": 7, "table": [{"offset": 8, "value": 41}]}]}},
          "DISK_3": {"device": {"protocol": "ATA"}, "rotation_rate": 7200, "ata_smart_attributes": {"table": [{"id": 5, "value": 100}]}}
        }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Metrics_are_stored_wear_is_shown_and_a_disk_that_is_expected_to_fail_is_named()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { HasManager = false, HasFileSystem = false }, Token);
        await using var osd = await StartOsdAsync(cluster);
        await using var ours = await ManagerProcess.StartAsync(cluster, "y", Token, new ReleaseModules(cluster, "devicehealth").Arguments);
        await ours.UntilAvailableAsync(Token);

        await cluster.UntilDoneAsync("device scrape-daemon-health-metrics osd.2", Token);

        await cluster.UntilOutputAsync("device ls", @"DISK_3 +lab:sdb +osd\.2 *\n.*NVME_1 +lab:nvme0n1 +osd\.2 +7%.*SSD_2 .* 41%", Token);
        foreach (var (device, said) in new[] { ("NVME_1", "percentage_used"), ("SSD_2", "pages"), ("DISK_3", "7200") })
        {
            Assert.Contains(said, await cluster.AskAsync($"device get-health-metrics {device}", Token), StringComparison.Ordinal);
        }

        var soon = DateTime.UtcNow.AddDays(35);
        await cluster.AskAsync($"device set-life-expectancy SSD_2 {soon:yyyy-MM-dd} {soon.AddDays(7):yyyy-MM-dd}", Token);
        await cluster.UntilOutputAsync("device ls", "41% +4w to 5w", Token);
        await cluster.AskAsync("device check-health", Token);
        await cluster.UntilOutputAsync("health detail", "DEVICE_HEALTH.*SSD_2", Token);
        await cluster.AskAsync("device rm-life-expectancy SSD_2", Token);
        await cluster.UntilOutputAsync("device ls", @"41% *\n", Token);
        Assert.Contains("\"restarts\": 0", await cluster.AskAsync("module info devicehealth", Token), StringComparison.Ordinal);
    }

    private static async Task<ISimulatedOsd> StartOsdAsync(RealCluster cluster)
    {
        var uuid = Guid.NewGuid();
        await cluster.AskAsync("osd set nodown", Token); // It answers no heartbeats.
        await cluster.AskAsync($"osd new {uuid}", Token);
        var key = await cluster.CephAsync(
            ["auth", "get-or-create-key", "osd.2", "mon", "profile osd", "mgr", "profile osd", "osd", "allow *"], default, Token);
        var options = new RecordedDaemonOptions
        {
            Configuration = RealClient.ConfigurationOf(cluster, new EntityName(EntityType.Osd, "2"), key.Text.Trim()),
            Playback = new Playback(TimeProvider.System),
            Metadata = new Dictionary<string, string> { ["hostname"] = "lab", ["device_ids"] = "nvme0n1=NVME_1,sda=SSD_2,sdb=DISK_3" },
            Smart = Smart,
        };
        return await RecordedFleet.StartAsync(
            uuid, new PlacementGroups(new RecordedStorage(), TimeProvider.System), options, NullLoggerFactory.Instance, Token);
    }
}
