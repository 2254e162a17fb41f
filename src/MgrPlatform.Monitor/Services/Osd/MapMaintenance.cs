using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Periodic changes to the OSD map: expires blocklist entries, enforces pool quotas and removes invalid upmaps.</summary>
internal sealed class MapMaintenance(OsdMapWriter writer)
{
    private bool _areUpmapsChecked;

    private MonitorContext Monitor => writer.Context;

    private PendingOsdMap Pending => writer.Pending;

    public void OnRestart() => _areUpmapsChecked = false;

    // Each epoch checks only the upmaps that it affects. An older release may have left invalid ones, so all are checked once
    // after each election.
    public bool CheckUpmapsOnce()
    {
        var isFirst = !_areUpmapsChecked;
        _areUpmapsChecked = true;
        return isFirst && Pending.Upmaps.DropWrongUpmaps(all: true);
    }

    public bool ExpireBlocklist() =>
        Pending.Blocklist.Expire(Monitor.Now, writer.BlocklistExtensions)
        | Pending.RangeBlocklist.Expire(Monitor.Now, writer.BlocklistExtensions);

    // Sets or clears each pool's full_quota flag. PoolFullness then derives the full flag, which makes clients pause their
    // writes.
    public bool EnforceQuotas()
    {
        if (writer.Digest() is null)
        {
            return false;
        }

        var any = false;
        foreach (var (id, name) in Pending.PoolNames())
        {
            var pool = Pending.FindPool(id)!;
            var contents = writer.ContentsOf(id);
            var reached = PoolFullness.QuotaReached(pool, contents.Stats);
            var isReached = reached is not null;
            var hasQuota = pool.QuotaMaxBytes > 0 || pool.QuotaMaxObjects > 0;
            var isCertain = isReached || contents.IsComplete || !hasQuota;
            if (!isCertain || PoolFullness.IsFullByQuota(pool) == isReached)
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
}
