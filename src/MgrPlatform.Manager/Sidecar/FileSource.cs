using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Serves a saved cluster exactly as it was saved. Unlike a replica, it simulates nothing.</summary>
internal sealed class FileSource(SavedCluster cluster, ManagerBackend backend, ClusterView view) : IClusterSource
{
    public string? StaleReason => null;

    public Task Running => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        backend.Apply(new MonitorEvent.MonMapChanged(cluster.MonMap));
        backend.Apply(new MonitorEvent.ConfigChanged(ManagerOptions()));
        backend.Apply(new MonitorEvent.FsMapChanged(cluster.FsMap));
        backend.Apply(new MonitorEvent.OsdMapChanged(cluster.OsdMap, IsWhole: true));
        backend.Apply(new MonitorEvent.DigestArrived(MonStatus: "", cluster.Health));
        cluster.Source.PublishIn(view.State);
        if (cluster.MgrMap is { } managers)
        {
            view.State.Documents.Publish("mgr_map", Encoding.UTF8.GetBytes(managers));
        }

        foreach (var (name, metadata) in cluster.Metadata)
        {
            var parts = name.Split('.', 2);
            view.Daemons.SetMetadata(new DaemonKey(parts[0], parts[^1]), metadata);
        }

        backend.RefreshDaemons();
        view.Pgs.Map = PgMap.Restore(cluster.OsdMap, cluster.Statistics);
        view.State.AddSource(view.Pgs.Find);
        return Task.CompletedTask;
    }

    public bool Has(string document) => document switch
    {
        "health" => cluster.Health.Length > 0,
        "mgr_map" => cluster.MgrMap is not null,
        "mon_status" or "mon_probe" or "service_map" or "io_rate" or "osd_pool_stats" => false,
        _ => true,
    };

    public Task PrepareAsync(string name, CancellationToken cancellationToken) =>
        Has(name) ? Task.CompletedTask : throw new ModuleCallException(-Errno.NotSupported, Unavailable(name));

    public Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var prefix = $"{command["prefix"]}";
        var isJson = $"{command["format"]}".StartsWith("json", StringComparison.Ordinal);
        var result = prefix switch
        {
            "config dump" when isJson && cluster.Source.Options != "none" => CommandResult.Success(cluster.Options.ToJsonString()),
            "osd df" or "pg stat" or "pg dump" or "pg ls" or "pg ls-by-pool" or "pg ls-by-osd" =>
                BuiltInCommands.Reply(command, new BuiltInContext(view.Pgs.Map, view.Pgs.Map.Stamp) { Release = view.State.Release })
                    ?.Result,
            _ => null,
        };
        return Task.FromResult(result ?? CommandResult.Failure(Errno.NotSupported, Unavailable(prefix)));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string Unavailable(string name) =>
        $"'{name}' {SavedCluster.NotAvailable}; use a cluster, or start a replica with 'mgrp dev --from'";

    public static ClusterIdentity IdentityOf(SavedCluster cluster)
    {
        var oldest = CephBuild.OldestOf(cluster.Metadata.Values);
        var release = cluster.OsdMap.Daemons.RequireOsdRelease;
        var version = oldest?.Text ?? $"ceph version {(int)release}.0.0 (unknown) {release.ToName()} (stable)";
        return new ClusterIdentity(SidecarOptions.ManagerId, cluster.OsdMap.Client.Fsid, version, oldest?.ReleaseName ?? release.ToName());
    }

    private Dictionary<string, string> ManagerOptions()
    {
        Dictionary<string, string> options = [];
        foreach (var section in (string[])["global", "mgr"])
        {
            foreach (var row in cluster.Options.Where(row => $"{row!["section"]}{row["mask"]}" == section))
            {
                options[$"{row!["name"]}"] = $"{row["value"]}";
            }
        }

        return options;
    }
}
