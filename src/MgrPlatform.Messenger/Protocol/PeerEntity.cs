using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The peer of an established connection.</summary>
/// <param name="Features">The features to use when encoding messages for the peer.</param>
/// <param name="Number">The entity number that the peer reported. It is not authenticated.</param>
/// <param name="Identity">The client's authenticated identity, or null if the peer is the server.</param>
public sealed record PeerEntity(
    EntityType Type, EntityAddressVector Addresses, Features Features, long Number, ConnectionMode Mode, AuthenticatedPeer? Identity);
