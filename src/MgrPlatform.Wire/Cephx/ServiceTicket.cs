using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Cephx;

/// <summary>A decrypted ticket as its holder keeps it: the session key, and the blob to present to the service.</summary>
public sealed record ServiceTicket(EntityType Service, Grant Grant, TicketBlob Blob);
