using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The peer and the settings of one outgoing connection attempt.</summary>
/// <param name="Target">
/// The server's address, including its nonce. A daemon that has restarted with another nonce rejects the connection.
/// </param>
/// <param name="Modes">The acceptable connection modes, in order of preference.</param>
public sealed record ClientOptions(EntityType PeerType, EntityAddress Target, PeerPolicy Policy, IReadOnlyList<ConnectionMode> Modes);
