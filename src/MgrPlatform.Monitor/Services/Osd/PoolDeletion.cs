using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Deletes a pool. With <c>mon_fake_pool_delete</c> it only renames the pool, so that a mistake can be undone.</summary>
internal static class PoolDeletion
{
    /// <returns>False if the request must wait for the next epoch.</returns>
    public static bool TryDelete(OsdMapWriter writer, long id, bool mayFake)
    {
        CheckRemovable(writer, id);
        var pending = writer.Pending;
        if (pending.Creates(id))
        {
            return false;
        }

        if (!mayFake || !writer.Context.Config.Get(MonitorKeys.FakePoolDelete))
        {
            pending.RemovePool(id);
            writer.PendingCreations.Forget(id);
            return true;
        }

        var name = $"{pending.PoolNames()[id]}.{id}.DELETED";
        if (pending.FindPool(name) is not null)
        {
            throw new CommandException(Errno.Exists, $"mon_fake_pool_delete cannot rename the pool: pool '{name}' already exists");
        }

        if (pending.Releases(name))
        {
            return false;
        }

        pending.NewPoolNames[id] = name;
        return true;
    }

    private static void CheckRemovable(OsdMapWriter writer, long id)
    {
        var pool = writer.Pending.FindPool(id)!;
        var names = writer.Pending.PoolNames();
        var name = names[id];
        if (writer.IsUsedByFilesystem(id))
        {
            throw new CommandException(Errno.Busy, $"pool '{name}' is in use by CephFS");
        }

        if (pool.TierOf >= 0 || pool.Tiers.Count > 0)
        {
            throw new CommandException(Errno.Busy, pool.TierOf >= 0
                ? $"pool '{name}' is a tier of '{names.GetValueOrDefault(pool.TierOf)}'"
                : $"pool '{name}' has tiers {string.Join(' ', pool.Tiers.Select(tier => names.GetValueOrDefault((long)tier)))}");
        }

        if (!writer.Options.AllowPoolDelete)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                "pool deletion is disabled; you must first set the mon_allow_pool_delete config option to true "
                + "before you can destroy a pool");
        }

        if ((pool.Flags & PoolFlags.NoDelete) != 0)
        {
            throw new CommandException(
                Errno.PermissionDenied, $"pool deletion is disabled; you must unset nodelete flag for the pool first");
        }
    }
}
