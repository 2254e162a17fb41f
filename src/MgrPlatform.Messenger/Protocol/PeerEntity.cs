using System.Net;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The peer of an established connection.</summary>
/// <param name="Addresses">The addresses that the peer declared. For access checks, use <see cref="SocketAddress"/>.</param>
/// <param name="Features">The features to use when encoding messages for the peer.</param>
/// <param name="Number">The entity number that the peer reported. It is not authenticated.</param>
/// <param name="Identity">The client's authenticated identity, or null if the peer is the server.</param>
public sealed record PeerEntity(
    EntityType Type, EntityAddressVector Addresses, Features Features, long Number, ConnectionMode Mode, AuthenticatedPeer? Identity)
{
    /// <summary>The source IP address of an accepted connection. Null if <see cref="Addresses"/> was not declared by the peer.</summary>
    public IPAddress? SourceIp { get; init; }

    /// <summary>The address under which a server knows this end of the connection. Null if the peer is the client.</summary>
    public EntityAddress? OwnAddress { get; init; }

    /// <summary>The peer's address, with the IP address that its connection really comes from.</summary>
    public EntityAddress SocketAddress => SourceIp is null
        ? Addresses.Legacy
        : Addresses.Legacy with { EndPoint = new IPEndPoint(SourceIp, Addresses.Legacy.EndPoint?.Port ?? 0) };
}
