using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>An entity's key, and its caps for each type of service.</summary>
/// <param name="PendingKey">A key that will replace the current one. Both are accepted until then.</param>
public sealed record EntityCredentials(CephxKey Key, IReadOnlyDictionary<EntityType, string> Caps, CephxKey? PendingKey = null);
