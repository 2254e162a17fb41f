namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The OSDs, the data and the module options of a <see cref="Cluster"/>.</summary>
public sealed class ClusterOptions
{
    /// <summary>Generates a cluster with this many OSDs.</summary>
    public int? Osds { get; init; }

    /// <summary>The generated cluster's number of PGs, a power of two.</summary>
    public int? Pgs { get; init; }

    /// <summary>Gives each generated HDD a DB device of this size, such as <c>300G</c>.</summary>
    public string? DbSize { get; init; }

    /// <summary>A file that <c>mgrp dev --from</c> accepts.</summary>
    public string? Snapshot { get; init; }

    /// <summary>A file from <c>ceph module export</c>. The module starts on its data, and first migrates it if it is older.</summary>
    public string? Store { get; init; }

    /// <summary>Starts the module in observe mode, as a sidecar does by default.</summary>
    public bool Observe { get; init; }

    /// <summary>Other modules, which start first. Each is a plugin's directory, a package or a bundled module's name.</summary>
    public IList<string> Modules { get; } = [];

    /// <summary>The module's options, which are set before it starts.</summary>
    public IDictionary<string, string> Options { get; } = new Dictionary<string, string>();
}
