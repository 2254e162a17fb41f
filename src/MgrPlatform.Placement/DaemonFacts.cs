using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>What is known about a daemon that affects its options.</summary>
/// <param name="Reported">The options that it has reported to the manager, which include its own ceph.conf.</param>
/// <param name="Defaults">The defaults that it has reported.</param>
public readonly record struct DaemonFacts(
    DaemonConfig? Reported = null, IReadOnlyDictionary<string, string>? Defaults = null, Release? Release = null, string? Hostname = null);
