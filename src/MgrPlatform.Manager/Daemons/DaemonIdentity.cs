using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Daemons;

/// <summary>Decides which daemon a peer may report as. Its identity comes from its ticket, not from its messages.</summary>
internal static class DaemonIdentity
{
    private const int MaxNameLength = 512;

    private static readonly string[] CephTypes = ["mon", "mds", "osd", "mgr"];

    /// <param name="peer">The name in the ticket. A monitor's has no ID, because all monitors share one key.</param>
    /// <param name="serviceName">The name in the message; empty for the peer's own type.</param>
    /// <param name="refusal">The error message when the peer is rejected.</param>
    public static bool TryResolve(EntityName peer, string serviceName, string daemonName, out DaemonKey key, out string refusal)
    {
        key = new DaemonKey(serviceName.Length > 0 ? serviceName : peer.Type.ToName(), daemonName);
        refusal = daemonName.Length == 0 ? $"{peer} sent a report without a daemon name"
            : !IsName(daemonName) || !IsName(serviceName) ? $"{peer} sent a report with an invalid daemon name"
            : IsItself(peer, key) ? ""
            : $"{peer} is not allowed to report as {key}";
        return refusal.Length == 0;
    }

    /// <summary>Names go into logs, tables and the service map.</summary>
    private static bool IsName(string text) => text.Length <= MaxNameLength && ControlCharacters.Replace(text) == text;

    private static bool IsItself(EntityName peer, DaemonKey key) => peer.Type switch
    {
        EntityType.Osd or EntityType.Mds or EntityType.Manager => key.Type == peer.Type.ToName() && key.Id == peer.Id,
        EntityType.Monitor => key.Type == "mon" && (peer.Id.Length == 0 || peer.Id == key.Id),
        // A client registers services (rgw, rbd-mirror …) under names of its own choice, but never as one of Ceph's own daemons.
        EntityType.Client => !CephTypes.Contains(key.Type),
        _ => false,
    };
}
