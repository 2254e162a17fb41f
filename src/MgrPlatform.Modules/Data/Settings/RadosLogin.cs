using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>How a module's librados authenticates. The module gets the paths of the configuration and keyring.</summary>
/// <param name="Name">The entity, with its type: <c>mgr.y</c>.</param>
/// <param name="Configuration">Full path of the ceph.conf; null when there is none.</param>
/// <param name="Options">Options that win over the file's.</param>
public sealed record RadosLogin(string Name, string Cluster, string? Configuration, ImmutableSortedDictionary<string, string> Options)
{
    /// <summary>A module's name completes this to the entity of its read-only key.</summary>
    public const string ReaderPrefix = "client.mgrp-reader.";

    /// <summary>The monitor capability with which a sidecar can fetch those keys, and no others.</summary>
    public const string ReaderGrant = $"allow command \"auth get\" with entity prefix {ReaderPrefix}";

    /// <summary>The same for a key that can write. A sidecar that may fetch the read-only keys must not get these with them.</summary>
    public const string WriterPrefix = "client.mgrp-writer.";

    /// <summary>The monitor capabilities with which a sidecar can fetch the keys that write, and fence their clients.</summary>
    public const string WriterGrants =
        $"allow command \"auth get\" with entity prefix {WriterPrefix}, allow command \"osd blocklist\" with blocklistop=add";

    /// <summary>The ceph.conf as the host has read it. It may contain a key.</summary>
    public ReadOnlyMemory<byte> ConfigurationContent { get; init; }

    /// <summary>The host's connection settings that also apply to a client with another key.</summary>
    public ImmutableSortedDictionary<string, string> ConnectionOptions { get; init; } = ImmutableSortedDictionary<string, string>.Empty;
}
