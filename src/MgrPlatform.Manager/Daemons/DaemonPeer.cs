using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Daemons;

/// <summary>The other end of a connection, as far as reports are concerned.</summary>
/// <param name="Name">The name in the peer's ticket.</param>
/// <param name="Gid">The global ID in the peer's ticket; 0 for a monitor.</param>
/// <param name="Address">The address that the service map shows.</param>
public sealed record DaemonPeer(EntityName Name, ulong Gid, EntityAddress Address);
