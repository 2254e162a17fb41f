namespace MgrPlatform.Monitor.Sessions;

/// <summary>The way back for an answer to a forwarded request.</summary>
/// <param name="Address">Of the monitor whose client it is.</param>
/// <param name="ForwardId">That monitor's number for it.</param>
public sealed record ForwardRoute(string Address, ulong ForwardId)
{
    /// <summary>
    /// Set in the forward IDs of a monitor that can send OSD maps from its own store. Older releases never set it, and as leaders they
    /// return the ID unchanged, so a quorum can mix releases.
    /// </summary>
    internal const ulong SendsOwnMapsBit = 1UL << 63;

    /// <summary>The leader may name an epoch instead of sending the maps.</summary>
    internal bool SendsOwnMaps => (ForwardId & SendsOwnMapsBit) != 0;
}
