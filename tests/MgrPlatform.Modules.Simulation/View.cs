using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Simulation;

/// <summary>One manager's copy of the monitors' keys and options. It gets the commits in their order, but possibly late.</summary>
internal sealed class View(World world)
{
    private readonly Queue<(long Commit, KeySnapshot Store, KeySnapshot Options, BackendEvent Change)> _coming = [];

    public event Action<BackendEvent>? Changed;

    public KeySnapshot Store { get; private set; } = world.Monitors.Store;

    public KeySnapshot Options { get; private set; } = world.Monitors.Options;

    public void Receive(BackendEvent change)
    {
        if (change is BackendEvent.ModulesChanged)
        {
            _ = AnnounceAsync(change);
            return;
        }

        _coming.Enqueue((world.Monitors.Commits, world.Monitors.Store, world.Monitors.Options, change));
        if (world.ViewLag > 0)
        {
            _ = CatchUpLaterAsync(world.Monitors.Commits);
        }
        else
        {
            CatchUp(world.Monitors.Commits);
        }
    }

    /// <summary>For an event that changes no key or option.</summary>
    public void Announce(BackendEvent happened) => Changed?.Invoke(happened);

    public void CatchUp(long commit)
    {
        while (_coming.TryPeek(out var next) && next.Commit <= commit)
        {
            _coming.Dequeue();
            (Store, Options) = (next.Store, next.Options);
            Changed?.Invoke(next.Change);
        }
    }

    /// <summary>The list of enabled modules changes first, so another thread can act on it before the host is notified.</summary>
    private async Task AnnounceAsync(BackendEvent change)
    {
        await world.Breakpoints.PassAsync("host: modules changed");
        Changed?.Invoke(change);
    }

    private async Task CatchUpLaterAsync(long commit)
    {
        await world.Time.DelayAsync(world.ViewLag);
        CatchUp(commit);
    }
}
