using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The identity that this endpoint presents to its peers.</summary>
/// <param name="Addresses">
/// The listening addresses. If empty, the endpoint uses the IP address that the peer sees, with <paramref name="Nonce"/>.
/// </param>
/// <param name="Nonce">A random value for each process start, because managers are blocklisted by address and nonce.</param>
/// <param name="Number">
/// The entity number in ident frames, such as a monitor's rank or an OSD's ID. If null, a client sends its global ID.
/// </param>
public sealed record LocalEntity(
    EntityType Type, EntityAddressVector Addresses, uint Nonce, long? Number = null, Features Supported = Features.Default);
