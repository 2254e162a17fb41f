using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>What the monitors know of an entity: its key, and its caps by the service that they hold for.</summary>
/// <param name="PendingKey">One that is to replace the key, and logs in as well.</param>
public sealed record EntityCredentials(CephxKey Key, IReadOnlyDictionary<EntityType, string> Caps, CephxKey? PendingKey = null);
