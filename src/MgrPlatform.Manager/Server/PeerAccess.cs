using System.Net;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Caps;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Manager.Server;

/// <summary>Selects the caps that decide on a command: those of the peer, or those of the client for which a monitor relays it.</summary>
internal static class PeerAccess
{
    /// <param name="relayed">The client that the message names. It counts only if the peer is a monitor.</param>
    public static CommandCaller CallerOf(ServerPeer peer, RelayedCaller? relayed)
    {
        return new CommandCaller(peer.Identity.Name.ToString(), IsAllowed);

        bool IsAllowed(CommandPermission asked)
        {
            // A monitor has admitted the command by the client's mon caps. It has not made a module's own check, which has no prefix.
            if (!peer.IsRelay || asked.Prefix.Length > 0)
            {
                return peer.Caps.Allows(Claim(asked, peer.SourceIp));
            }

            // ceph-mon never names the client, so the check fails, as in ceph-mgr.
            return relayed is not null && ManagerCaps.Parse(relayed.Caps).Allows(Claim(asked, relayed.Socket.EndPoint?.Address));
        }
    }

    // Ceph's name for the service of all modules is "py", regardless of their language.
    private static CommandClaim Claim(CommandPermission asked, IPAddress? from) =>
        new(asked.Module.Length > 0 ? "py" : asked.Service, asked.Module, asked.Prefix, asked.Arguments, asked.Permission, from)
        {
            CephSpellings = asked.CephSpellings,
        };
}
