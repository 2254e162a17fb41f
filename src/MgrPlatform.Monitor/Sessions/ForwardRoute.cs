namespace MgrPlatform.Monitor.Sessions;

/// <summary>The return route for the reply to a forwarded request.</summary>
/// <param name="Address">The address of the monitor that forwarded the request.</param>
/// <param name="ForwardId">That monitor's ID for the request.</param>
public sealed record ForwardRoute(string Address, ulong ForwardId)
{
    /// <summary>
    /// Set in the forward IDs of a monitor that can send OSD maps from its own store. Older releases never set it, and as leaders they
    /// return the ID unchanged, so a quorum can mix releases.
    /// </summary>
    internal const ulong SendsOwnMapsBit = 1UL << 63;

    /// <summary>Whether the leader may reply with a first epoch, and leave it to the forwarding monitor to send the maps.</summary>
    internal bool SendsOwnMaps => (ForwardId & SendsOwnMapsBit) != 0;
}
