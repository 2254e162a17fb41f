using MgrPlatform.Commands;
using MgrPlatform.Configuration;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>With <c>mon_fake_pool_delete</c>, deleting a pool only renames it, so that a mistake can be undone.</summary>
internal static class FakePoolDeletion
{
    /// <returns>False if the option is off, and the pool must really be deleted.</returns>
    public static bool TryRename(OsdMapService service, long id)
    {
        if (!service.Context.Config.Get(MonitorKeys.FakePoolDelete))
        {
            return false;
        }

        var name = $"{service.Pending.PoolNames()[id]}.{id}.DELETED";
        if (service.Pending.FindPool(name) is not null)
        {
            throw new CommandException(Errno.Exists, $"mon_fake_pool_delete cannot rename the pool: pool '{name}' already exists");
        }

        service.Pending.NewPoolNames[id] = name;
        return true;
    }
}
