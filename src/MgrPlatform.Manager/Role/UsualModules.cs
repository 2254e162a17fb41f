using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MgrPlatform.Manager.Role;

/// <summary>
/// The modules of ceph-mgr that every cluster wants without anybody having asked for them: the always-on ones and those of a new cluster,
/// of all releases. Health names their absence once, not module by module.
/// </summary>
internal static class UsualModules
{
    private static readonly FrozenSet<string> Names = FrozenSet.Create(
        StringComparer.Ordinal,
        "balancer", "crash", "devicehealth", "iostat", "nfs", "nvmeof", "orchestrator", "pg_autoscaler", "progress", "rbd_support",
        "restful", "status", "telemetry", "volumes");

    /// <summary>Enabled in clusters whose packages lack them, where ceph-mgr says nothing: no command would bring them.</summary>
    public static ImmutableArray<string> NotAlwaysShipped { get; } = ["nvmeof", "restful"];

    public static bool Contains(string name) => Names.Contains(name);
}
