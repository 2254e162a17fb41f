using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Timing;
using MgrPlatform.Simulation.Members;

namespace MgrPlatform.Simulation.Disk;

/// <summary>
/// Syncs as the real daemon does, for one life of a member: the member gets no input during a sync, and only pings go out for it.
/// </summary>
public sealed class BlockingDisk(MemberProcess process, Cluster cluster, Func<TimeSpan> syncTime)
{
    private static readonly TimeSpan LazyDelay = TimeSpan.FromSeconds(1);

    private long _written;
    private long _synced;
    private TimeSpan _previous;

    public bool IsBusy { get; private set; }

    public void Write(long number, bool isDurable)
    {
        _written = number;
        cluster.Events.After(isDurable ? TimeSpan.Zero : LazyDelay, () =>
        {
            if (!IsBusy && number > _synced)
            {
                IsBusy = true;
                Wait(cluster.Events.Now, syncTime());
            }
        });
    }

    private void Wait(TimeSpan began, TimeSpan length)
    {
        if (process.Disk != this)
        {
            return;
        }

        var age = cluster.Events.Now - began;
        var left = length - age;
        if (left <= TimeSpan.Zero && process.IsRunning)
        {
            Finish(age);
            return;
        }

        if (process.IsRunning && age >= SyncPings.Negligible && age < SyncPings.Timeout(_previous, process.Member!.View.IsDiskFailing))
        {
            foreach (var peer in process.Member!.View.Map.Members.Where(peer => peer.Address != process.Address))
            {
                process.Send(peer.Address, new PingMessage(age, PingKind.Stalled));
            }
        }

        cluster.Events.After(left > TimeSpan.Zero && left < SyncPings.Interval ? left : SyncPings.Interval, () => Wait(began, length));
    }

    private void Finish(TimeSpan blocked)
    {
        IsBusy = false;
        _previous = blocked;
        _synced = _written;
        if (!process.IsDiskLying)
        {
            process.Store.Sync(_synced);
        }

        process.Deliver(7, _synced, member => member.Stored(_synced, blocked, process.LocalTime));
        process.Resume();
    }
}
