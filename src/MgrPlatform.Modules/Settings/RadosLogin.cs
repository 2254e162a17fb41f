using System.Collections.Immutable;

namespace MgrPlatform.Modules.Settings;

/// <summary>
/// How a module's librados authenticates as this manager: the paths of the configuration and keyring, never the key itself.
/// </summary>
/// <param name="Name">The entity, with its type: <c>mgr.y</c>.</param>
/// <param name="Configuration">Full path of the ceph.conf; null when there is none.</param>
/// <param name="Options">Options that win over the file's.</param>
public sealed record RadosLogin(string Name, string Cluster, string? Configuration, ImmutableSortedDictionary<string, string> Options);
