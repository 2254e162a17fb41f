using MgrPlatform.DevHost;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>The calls with which a test stops OSDs and moves data.</summary>
internal sealed class StorageControl(LocalCluster cluster, ClusterSync sync)
{
    public async Task SwitchOsdAsync(int osd, bool isUp, CancellationToken cancellationToken)
    {
        var name = $"osd.{osd}";
        var storage = cluster.Storage;
        if (!storage.Names.Contains(name))
        {
            throw new CommandLineException($"{name} does not exist; this cluster has {storage.Summary}");
        }

        cluster.Replay.Changes.MarkChanged();
        if (isUp)
        {
            await storage.StartAsync(name, cancellationToken);
        }
        else
        {
            await storage.StopAsync(name, cancellationToken);
        }

        await WhenShownAsync([name], cancellationToken);
    }

    /// <summary>Waits until the OSD map shows which of these daemons run, or has a flag that prevents it.</summary>
    public Task WhenShownAsync(HashSet<string> names, CancellationToken cancellationToken) => sync.WhenAsync(
        map => Enumerable.Range(0, map.OsdMap.Client.MaxOsd).All(osd => !names.Contains($"osd.{osd}") || IsShown(map.OsdMap, osd)),
        cancellationToken);

    public async Task FinishBackfillAsync(CancellationToken cancellationToken)
    {
        var fleet = (cluster.Storage as ReplicaStorage)?.Fleet
            ?? throw new CommandLineException("the recorded OSDs do not backfill; start the cluster with osds, or with a snapshot");
        cluster.Replay.Changes.MarkChanged();
        await fleet.FinishBackfillAsync();
        await sync.CollectReportsAsync(cancellationToken);
    }

    private bool IsShown(OsdMap map, int osd)
    {
        var isRunning = cluster.Storage.IsRunning($"osd.{osd}");
        return map.IsUp(osd) == isRunning || map.Client.Flags.HasFlag(isRunning ? OsdMapFlags.NoUp : OsdMapFlags.NoDown);
    }
}
