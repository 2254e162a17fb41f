using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>Gives access to the cluster's keys on a monitor. Calls are served from memory and must not block.</summary>
public interface IKeyServer
{
    /// <summary>Returns the entity's credentials, or null if it does not exist or its key type is not allowed.</summary>
    EntityCredentials? Find(EntityName name);

    /// <summary>Returns the rotating key that encrypts new tickets for a service, and its ID.</summary>
    (ulong Id, CephxKey Key) CurrentKey(EntityType service);

    /// <summary>Returns a service's previous, current or next rotating key by ID, or null if there is no such key.</summary>
    CephxKey? FindKey(EntityType service, ulong id);

    /// <summary>Returns how long a ticket that is issued now is valid. It must not outlive its rotating key.</summary>
    TimeSpan Lifetime(EntityType service, UTime now);

    /// <summary>Allocates a global ID. Returns zero if none is available at the moment.</summary>
    ulong NewGlobalId();
}
