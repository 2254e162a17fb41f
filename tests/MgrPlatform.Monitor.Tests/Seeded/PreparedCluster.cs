using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Tests.Services.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// The clusters whose stores every history starts from. Hosts h0 to h2 have two OSDs each, and osd.5 is down. The pools are p and q.
/// The CRUSH rule <c>any</c> uses all OSDs, and each host has a rule of its name that uses only its own. There are also an upmap,
/// and an empty host and a device class with a flag.
/// </summary>
internal static class PreparedCluster
{
    public const int Osds = 6;

    // Monitors trim at least this many maps at a time.
    private const int TrimBatch = 250;

    public static MonitorOptions Options { get; } = new() { Osds = new() { AllowPoolDelete = true, PoolDefaultSize = 2 } };

    public static Lazy<SeededCluster> OneMonitor { get; } = new(static () => Create(1));

    public static Lazy<SeededCluster> ThreeMonitors { get; } = new(static () => Create(3));

    /// <summary>Three monitors with so many OSD maps that a short history can reach a trim.</summary>
    public static Lazy<SeededCluster> Aged { get; } = new(static () =>
    {
        var cluster = new SeededCluster(0, Options, ThreeMonitors.Value);
        var admin = new SeededSession(cluster);
        for (var epochs = 0; epochs < TrimBatch; epochs += 2)
        {
            admin.Run("osd set noscrub");
            admin.Run("osd unset noscrub");
        }

        return cluster;
    });

    private static SeededCluster Create(int monitors)
    {
        var cluster = new SeededCluster(0, Options, monitors);
        var commits = new CommitChecker(cluster);
        var admin = new SeededSession(cluster);
        admin.Run("osd set-require-min-compat-client luminous --yes-i-really-mean-it");
        admin.Run("osd crush rule create-simple any default osd");
        for (var osd = 0; osd < Osds; osd++)
        {
            admin.Run($"osd new {OsdCluster.Uuid(osd)}");
            admin.Run($"osd crush add osd.{osd} 1 host=h{osd / 2} root=default");
            admin.Run($"osd crush rule create-simple h{osd / 2} h{osd / 2} osd");
            var session = new SeededSession(cluster, EntityType.Osd, $"{osd}");
            session.Send(OsdMessages.Boot(commits.Map, osd, session.Addresses));
            cluster.RunUntil(() => commits.Map.IsUp(osd), $"osd.{osd} to boot");
        }

        admin.Run("osd down 5");
        admin.Run("osd pool create p 2 2 replicated any");
        admin.Run("osd pool create q 2 2 replicated any");
        admin.Run("osd pg-upmap 1.0 0 5");
        admin.Run("osd crush add-bucket x host");
        admin.Run("osd crush set-device-class ssd 4");
        admin.Run("osd set-group noout x ssd");
        return cluster;
    }
}
