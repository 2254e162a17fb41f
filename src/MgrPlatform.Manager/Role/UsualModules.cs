using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MgrPlatform.Manager.Role;

/// <summary>
/// The modules of ceph-mgr that every cluster enables by default: the always-on ones and those of a new cluster, of all releases. Health
/// reports their absence once, not module by module.
/// </summary>
internal static class UsualModules
{
    private static readonly FrozenSet<string> Names = FrozenSet.Create(
        StringComparer.Ordinal,
        "balancer", "crash", "devicehealth", "iostat", "nfs", "nvmeof", "orchestrator", "pg_autoscaler", "progress", "rbd_support",
        "restful", "status", "telemetry", "volumes");

    /// <summary>Enabled even where Ceph's packages lack them. ceph-mgr does not warn, and no command would install them.</summary>
    public static ImmutableArray<string> NotAlwaysShipped { get; } = ["nvmeof", "restful"];

    public static bool Contains(string name) => Names.Contains(name);
}
