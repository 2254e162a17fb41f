using System.Reflection;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>The metadata that a monitor reports about itself and its host, with Ceph's key names.</summary>
internal static class MonitorMetadata
{
    /// <summary>
    /// An mgrp-only key. It informs managers that this monitor rejects changes that carry an ended <see cref="ManagerTerm"/>, and that it
    /// accepts the active manager's command table from any beacon.
    /// </summary>
    public const string FencesManagers = "mgrp_fencing";

    public const string ProductVersion = "mgrp_version";

    /// <summary>The commit that this monitor was built from; empty when the build did not record it.</summary>
    public static readonly string Commit = typeof(MonitorMetadata).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
        ?.InformationalVersion.Split('+').ElementAtOrDefault(1) ?? "";

    public static IReadOnlyDictionary<string, string> OfThisHost(
        EntityAddressVector addresses, IReadOnlyList<BlockDevice> disks, CephBuild? installed = null)
    {
        var metadata = new SortedDictionary<string, string>(HostMetadata.Read(), StringComparer.Ordinal)
        {
            ["addrs"] = addresses.ToString(),
            ["compression_algorithms"] = "none",
            ["device_ids"] = string.Join(',', from disk in disks where disk.Id.Length > 0 select $"{disk.Name}={disk.Id}"),
            ["device_paths"] = string.Join(',', from disk in disks where disk.Path.Length > 0 select $"{disk.Name}={disk.Path}"),
            ["devices"] = string.Join(',', disks.Select(static disk => disk.Name)),
            [FencesManagers] = "term",
            [ProductVersion] = MonitorVersion.Product,
        };
        MonitorVersion.Write(metadata, MonitorVersion.Of(installed, Release.Pacific, MonitorVersion.Product));
        return metadata;
    }
}
