using MgrPlatform.Commands;
using MgrPlatform.Configuration;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Deletes a pool. With <c>mon_fake_pool_delete</c> it only renames the pool, so that a mistake can be undone.</summary>
internal static class PoolDeletion
{
    /// <returns>False if the request must wait for the next epoch.</returns>
    public static bool TryDelete(OsdMapWriter writer, long id, bool mayFake)
    {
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
}
