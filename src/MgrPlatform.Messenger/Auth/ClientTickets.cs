using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The global ID and the tickets that a monitor issued during authentication.</summary>
/// <param name="Auth">
/// The AUTH ticket. It identifies the client to any monitor, and lets it keep its global ID when it reconnects.
/// </param>
public sealed record ClientTickets(ulong GlobalId, ServiceTicket Auth, IReadOnlyDictionary<EntityType, ServiceTicket> Services);
