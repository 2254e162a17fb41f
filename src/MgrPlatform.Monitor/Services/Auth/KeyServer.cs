using System.Collections.Immutable;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// An immutable snapshot of the committed keys. Handshakes use it from their own threads while the loop builds the next one.
/// </summary>
/// <param name="Entities">The entities by name.</param>
/// <param name="Rotating">The rotating keys by service.</param>
/// <param name="AllowedTypes">The key types that may authenticate.</param>
public sealed record KeyServer(
    ImmutableSortedDictionary<EntityName, EntityAuth> Entities,
    ImmutableSortedDictionary<EntityType, RotatingKeys> Rotating,
    IReadOnlyList<KeyType> AllowedTypes,
    TimeSpan AuthLifetime,
    TimeSpan ServiceLifetime,
    GlobalIds GlobalIds) : IKeyServer
{
    // For an overdue rotation, which keeps the current key. Ceph's clients never renew a ticket with a lifetime of zero.
    private static readonly TimeSpan MinLifetime = TimeSpan.FromSeconds(1);

    public static readonly KeyServer Empty = new(
        ImmutableSortedDictionary.Create<EntityName, EntityAuth>(EntityOrder.Instance),
        ImmutableSortedDictionary<EntityType, RotatingKeys>.Empty,
        [], TimeSpan.Zero, TimeSpan.Zero, new GlobalIds());

    /// <summary>
    /// Whether clients can be authenticated now. If not, connections are closed without a reply, because a daemon treats a
    /// rejection as final.
    /// </summary>
    public bool IsReady => Rotating.Count > 0 && GlobalIds.Left > 0;

    public EntityCredentials? Find(EntityName name)
    {
        if (!Entities.TryGetValue(name, out var entity) || !AllowedTypes.Contains(entity.Key.Type))
        {
            return null;
        }

        var caps = new SortedDictionary<EntityType, string>();
        foreach (var (service, text) in entity.Caps)
        {
            if (EntityTypeNames.TryParse(service, out var type))
            {
                caps[type] = text;
            }
        }

        var pending = entity.PendingKey is { } next && AllowedTypes.Contains(next.Type) ? next : null;

        // As in Ceph, an entity without monitor caps cannot authenticate.
        return caps.GetValueOrDefault(EntityType.Monitor) is { Length: > 0 } ? new EntityCredentials(entity.Key, caps, pending) : null;
    }

    public (ulong Id, CephxKey Key) CurrentKey(EntityType service)
    {
        var (id, key) = RotatingSecrets.Current(Rotating[service]);
        return (id, key.Key);
    }

    public CephxKey? FindKey(EntityType service, ulong id) =>
        Rotating.TryGetValue(service, out var keys) && keys.Keys.TryGetValue(id, out var key) ? key.Key : null;

    public TimeSpan Lifetime(EntityType service, UTime now)
    {
        // The current key is dropped when the next one expires.
        var keys = Rotating[service].Keys;
        var left = keys.GetAt(keys.Count - 1).Value.Expires.ToTimeSpan() - now.ToTimeSpan();
        var limit = left > MinLifetime ? left : MinLifetime;
        var configured = service == EntityType.Auth ? AuthLifetime : ServiceLifetime;
        return configured < limit ? configured : limit;
    }

    public ulong NewGlobalId() => GlobalIds.Next();
}
