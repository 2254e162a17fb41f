using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Periodic changes to the OSD map: expires blocklist entries, enforces pool quotas and removes invalid upmaps.</summary>
internal sealed class MapMaintenance(OsdMapService service)
{
    private bool _areUpmapsChecked;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    private PendingOsdMap Pending => service.Pending;

    public void OnRestart() => _areUpmapsChecked = false;

    // Each epoch checks only the upmaps that it affects. An older release may have left invalid ones, so all are checked once
    // after each election.
    public bool CheckUpmapsOnce()
    {
        var isFirst = !_areUpmapsChecked;
        _areUpmapsChecked = true;
        return isFirst && Pending.DropWrongUpmaps(all: true);
    }

    public bool ExpireBlocklist()
    {
        var addresses = Expired(Map.Daemons.Blocklist, Pending.NewBlocklist);
        var ranges = Expired(Map.Daemons.RangeBlocklist, Pending.NewRangeBlocklist);
        Pending.OldBlocklist.UnionWith(addresses);
        Pending.OldRangeBlocklist.UnionWith(ranges);
        return addresses.Count > 0 || ranges.Count > 0;
    }

    // Sets or clears each pool's full_quota flag. PoolFullness then derives the full flag, which makes clients pause their
    // writes.
    public bool EnforceQuotas()
    {
        if (service.Digest() is not { } digest)
        {
            return false;
        }

        var any = false;
        foreach (var (id, name) in Map.Client.PoolNames)
        {
            if (Pending.FindPool(id) is not { } pool || !digest.Pools.TryGetValue((int)id, out var contents))
            {
                continue;
            }

            var reached = PoolFullness.QuotaReached(pool, contents.Stats);
            var isReached = reached is not null;
            if (PoolFullness.IsFullByQuota(pool) == isReached)
            {
                continue;
            }

            Pending.NewPools[id] = PoolFullness.WithQuotaReached(pool, isReached);
            any = true;
            if (reached is null)
            {
                Monitor.Log(LogLevel.Information, $"pool '{name}' no longer out of quota; removing NO_QUOTA flag");
            }
            else
            {
                Monitor.Log(LogLevel.Warning, $"pool '{name}' is full (reached quota's {reached})");
            }
        }

        return any;
    }

    // Skips entries that the pending epoch renews, because a removal in the same epoch would override the renewal.
    private List<EntityAddress> Expired(
        IReadOnlyDictionary<EntityAddress, UTime> entries, SortedDictionary<EntityAddress, UTime> renewed) =>
    [
        .. from entry in entries
           where service.BlocklistExtensions.ExpiryOf(entry.Key, entry.Value) < Monitor.Now && !renewed.ContainsKey(entry.Key)
           select entry.Key,
    ];
}
