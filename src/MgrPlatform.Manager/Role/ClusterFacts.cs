using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Role;

/// <summary>Cluster facts from the monitors' metadata, and the metadata that this manager reports in turn.</summary>
/// <param name="Version">As the monitors print it. A manager reports the version that it emulates.</param>
/// <param name="Release">In lower case: <c>pacific</c>.</param>
/// <param name="Monitors">From a key in <c>mon metadata</c> that Ceph's monitors do not have.</param>
internal sealed record ClusterFacts(string Version, string Release, MonitorKind Monitors)
{
    /// <summary>Used when the monitors provide no metadata.</summary>
    public static readonly ClusterFacts Unknown = new(
        "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)", "pacific", MonitorKind.Ceph);

    /// <summary>The monitors take a changed command table at any time.</summary>
    public bool TakesTables => Monitors == MonitorKind.Mgrp;

    /// <summary>A warning for the operator about an unknown release; null for a known one.</summary>
    public string? Caution => NumberOf(Version) is < ReleaseTraits.Oldest or > ReleaseTraits.Newest
        ? $"This manager supports Ceph {(int)ReleaseTraits.Oldest} to {(int)ReleaseTraits.Newest}, but the cluster runs {Version}. "
            + "That release is untested, and some of its features are missing; keep a ceph-mgr as a standby, and check for a newer mgrp"
        : null;

    public static ClusterFacts Read(IEnumerable<(DaemonKey Key, Dictionary<string, string> Metadata)> monitors)
    {
        var known =
            monitors.Select(static monitor => monitor.Metadata).Where(static metadata => metadata.ContainsKey("ceph_version")).ToArray();
        if (known.Length == 0)
        {
            return Unknown;
        }

        var oldest = known.MinBy(static metadata => CephBuild.Parse(metadata["ceph_version"])?.Number ?? new System.Version())!;
        var version = oldest["ceph_version"];
        var release = oldest.GetValueOrDefault("ceph_release", "");
        return new ClusterFacts(version, release.Length > 0 ? release : ReleaseIn(version), known.Min(KindOf));
    }

    public static Release NumberOf(string version) => CephBuild.Parse(version)?.Release ?? default;

    /// <summary>A manager has the version of its modules when that is newer. Managers are upgraded before the monitors.</summary>
    public ClusterFacts With(string? installed) =>
        CephBuild.Parse(installed) is { } build && build.Number > CephBuild.Parse(Version)?.Number
            ? this with { Version = build.Text, Release = build.ReleaseName }
            : this;

    /// <summary>What <c>mgr metadata</c> shows for this manager.</summary>
    public ImmutableSortedDictionary<string, string> Describe(string productVersion, string addresses)
    {
        var metadata = HostMetadata.Read();
        metadata["addr"] = addresses;
        metadata["addrs"] = addresses;
        metadata["ceph_release"] = Release;
        metadata["ceph_version"] = Version;
        metadata["ceph_version_short"] = Version.Split(' ') is [_, _, var number, ..] ? number : "";
        metadata["mgrp_version"] = productVersion;
        return metadata.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    private static MonitorKind KindOf(Dictionary<string, string> metadata) =>
        metadata.ContainsKey("mgrp_fencing") ? MonitorKind.Mgrp : MonitorKind.Ceph;

    private static string ReleaseIn(string version) => CephBuild.Parse(version)?.ReleaseName ?? Unknown.Release;
}
