using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>
/// The Ceph version that a monitor reports. Orchestrators use it to decide which images they may deploy, so it is the version of
/// the installed Ceph, and never older than the cluster's release.
/// </summary>
internal static class MonitorVersion
{
    public static readonly string Product = typeof(MonitorVersion).Assembly.GetName().Version?.ToString(3) ?? "";

    /// <param name="installed">The installed Ceph build; null unless the monitor runs in place of its <c>ceph-mon</c>.</param>
    /// <param name="product">The monitor's mgrp version.</param>
    public static CephBuild Of(CephBuild? installed, Release cluster, string product)
    {
        if (installed is not null && installed.Release >= cluster)
        {
            return installed;
        }

        var release = cluster > Release.Pacific ? cluster : Release.Pacific;
        var number = release == Release.Pacific ? "16.2.15" : string.Create(CultureInfo.InvariantCulture, $"{(int)release}.2.0");
        return CephBuild.Parse($"ceph version {number} (MgrPlatform {product}) {release.ToName()} (stable)")!;
    }

    /// <summary>
    /// Returns a monitor's metadata with its version raised to the cluster's release. The monitor sent the metadata when it
    /// started, and the cluster may have been upgraded since.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Update(IReadOnlyDictionary<string, string> metadata, Release cluster)
    {
        // The stored metadata of a monitor that has not joined since an import is that of its ceph-mon.
        if (!metadata.TryGetValue(MonitorMetadata.ProductVersion, out var product) || ReleaseOf(metadata) >= cluster)
        {
            return metadata;
        }

        var updated = new SortedDictionary<string, string>(metadata.ToDictionary(), StringComparer.Ordinal);
        Write(updated, Of(null, cluster, product));
        return updated;
    }

    public static Release ReleaseOf(IReadOnlyDictionary<string, string> metadata) =>
        CephBuild.Parse(metadata.GetValueOrDefault("ceph_version"))?.Release ?? Release.Unknown;

    public static void Write(IDictionary<string, string> metadata, CephBuild version)
    {
        metadata["ceph_release"] = version.ReleaseName;
        metadata["ceph_version"] = version.Text;
        metadata["ceph_version_short"] = version.ShortVersion;
    }
}
