using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The blocklisted addresses or ranges of the next epoch.</summary>
internal sealed class PendingBlocklist(IReadOnlyDictionary<EntityAddress, UTime> committed)
{
    public SortedDictionary<EntityAddress, UTime> Added { get; } = new(EntityAddressOrder.Instance);

    /// <summary>Has no address of <see cref="Added"/>, because Ceph applies the removals last.</summary>
    public SortedSet<EntityAddress> Removed { get; } = new(EntityAddressOrder.Instance);

    /// <summary>Adds or extends an entry. It is never shortened, because an earlier caller relies on its expiry.</summary>
    /// <returns>The existing expiry if it is late enough, or null if the list has changed.</returns>
    public UTime? Block(EntityAddress address, UTime until, BlocklistExtensions extensions)
    {
        if (FindExpiry(address, extensions) is { } known && known >= until)
        {
            return known;
        }

        Removed.Remove(address);
        Added[address] = until;
        return null;
    }

    /// <returns>Whether the address was blocklisted.</returns>
    public bool Remove(EntityAddress address)
    {
        var wasAdded = Added.Remove(address);
        return committed.ContainsKey(address) ? Removed.Add(address) : wasAdded;
    }

    public void Clear()
    {
        Added.Clear();
        Removed.UnionWith(committed.Keys);
    }

    /// <returns>Whether an entry has expired.</returns>
    public bool Expire(UTime now, BlocklistExtensions extensions)
    {
        var any = false;
        foreach (var address in committed.Keys.Where(address => FindExpiry(address, extensions) < now))
        {
            any |= Remove(address);
        }

        return any;
    }

    private UTime? FindExpiry(EntityAddress address, BlocklistExtensions extensions)
    {
        if (Added.TryGetValue(address, out var pending))
        {
            return pending;
        }

        return !Removed.Contains(address) && committed.TryGetValue(address, out var inMap) ? extensions.ExpiryOf(address, inMap) : null;
    }
}
