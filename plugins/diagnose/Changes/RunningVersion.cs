using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Changes;

/// <summary>The number of daemons of one type that run a version such as 20.2.4.</summary>
internal sealed record RunningVersion(string Type, string Version, int Count)
{
    /// <summary>Empty for a file.</summary>
    public static Task<List<RunningVersion>> ReadAsync(ClusterData cluster) =>
        cluster.OnceAsync("versions", async () => Read(await cluster.TryQueryAsync(CephTarget.Mon, new() { ["prefix"] = "versions" })));

    /// <summary>The daemons of mgrp are left out, because they are not upgraded with Ceph.</summary>
    public static List<RunningVersion> Read(JsonElement versions) =>
    [
        .. from type in versions.Members()
           where type.Name != "overall"
           from version in type.Value.Members()
           let words = version.Name.Split(' ')
           where words is ["ceph", "version", _, ..] && !version.Name.Contains("MgrPlatform", StringComparison.Ordinal)
           select new RunningVersion(type.Name, words[2], version.Value.GetInt32()),
    ];
}
