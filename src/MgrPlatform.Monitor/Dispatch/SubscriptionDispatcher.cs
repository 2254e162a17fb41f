using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Handles subscription requests. A subscription is ignored if no service offers it or if the client lacks the caps for it.
/// </summary>
internal sealed class SubscriptionDispatcher(MonitorContext monitor)
{
    private const int SubscriptionLimit = 256;

    private static readonly TimeSpan CongestionInterval = TimeSpan.FromMilliseconds(10);

    private TimeSpan _checkCongestedAt;

    /// <summary>When to check whether the congested clients have read their messages.</summary>
    public TimeSpan? WakeAt => monitor.CongestedUpdates.IsEmpty ? null : _checkCongestedAt;

    /// <summary>True if deferred updates can be sent now.</summary>
    public bool HasBacklog => monitor.IsReadable && !monitor.DeferredUpdates.IsEmpty;

    public void Take(MonitorSession session, MMonSubscribe message)
    {
        session.HostName = message.HostName;
        foreach (var (what, wanted) in message.Wanted)
        {
            if (!MaySubscribe(session, what) || session.Subscriptions.Count >= SubscriptionLimit)
            {
                continue;
            }

            if (what.StartsWith("log-", StringComparison.Ordinal))
            {
                // A client has only one log subscription, at the level that it requested last.
                foreach (var other in session.Subscriptions.Keys
                    .Where(static other => other.StartsWith("log-", StringComparison.Ordinal))
                    .ToList())
                {
                    session.Unsubscribe(other);
                }
            }

            var subscription = session.Subscribe(what, wanted.Start, wanted.Flags.HasFlag(SubscriptionFlags.Once));
            if (!monitor.IsReadable)
            {
                monitor.DeferredUpdates.Add(session, subscription);
            }
            else if (ServiceOf(subscription) is { } service)
            {
                monitor.UpdateOrDefer(service, session, subscription);
            }
        }
    }

    /// <summary>Queues an update for every subscription, so that subscribers that missed one get it once the state is readable.</summary>
    public void DeferAll()
    {
        foreach (var session in monitor.Sessions)
        {
            foreach (var subscription in session.Subscriptions.Values)
            {
                monitor.DeferredUpdates.Add(session, subscription);
            }
        }
    }

    /// <summary>
    /// Sends the deferred updates while the state is readable. The state is not readable during a commit, and without this a client
    /// that subscribed at that moment would wait for the next change, which may never come. Serves at least one session, and more
    /// as long as the step's budget lasts.
    /// </summary>
    public void SendDeferred()
    {
        ResumeCongested();

        // A session that is queued again for its next piece waits for the next step, when the driver knows what is unsent.
        for (var left = monitor.DeferredUpdates.Count; left > 0 && monitor.IsReadable; left--)
        {
            Serve(monitor.DeferredUpdates.Take()!);
            if (monitor.Budget.IsSpent)
            {
                return;
            }
        }
    }

    private void Serve(MonitorSession session)
    {
        foreach (var subscription in DeferredOf(session))
        {
            if (monitor.AwaitsReader(session, subscription))
            {
                monitor.CongestedUpdates.Add(session, subscription);
                continue;
            }

            subscription.IsDeferred = false;
            subscription.IsCatchingUp = false;
            ServiceOf(subscription)?.Update(session, subscription);
            if (monitor.Budget.IsSpent)
            {
                Requeue(session);
                return;
            }
        }
    }

    private void Requeue(MonitorSession session) =>
        DeferredOf(session).ForEach(subscription => monitor.DeferredUpdates.Add(session, subscription));

    private void ResumeCongested()
    {
        if (monitor.Elapsed < _checkCongestedAt)
        {
            return;
        }

        _checkCongestedAt = monitor.Elapsed + CongestionInterval;
        while (monitor.CongestedUpdates.Take() is { } session)
        {
            Requeue(session);
        }
    }

    private static List<SessionSubscription> DeferredOf(MonitorSession session) =>
        [.. session.Subscriptions.Values.Where(static subscription => subscription.IsDeferred)];

    private MonitorService? ServiceOf(SessionSubscription subscription) =>
        monitor.Services.FirstOrDefault(service => service.Offers(subscription.What));

    private static bool MaySubscribe(MonitorSession session, string what)
    {
        if (what is "monmap" or "config")
        {
            return true;
        }

        return session.May("mon", CapPermissions.Read) && what switch
        {
            "osdmap" => session.May("osd", CapPermissions.Read),
            "osd_pg_creates" => session.May("osd", CapPermissions.Write),
            _ when what.StartsWith("fsmap", StringComparison.Ordinal) || what.StartsWith("mdsmap", StringComparison.Ordinal) =>
                session.May("mds", CapPermissions.Read),
            // This store holds secrets.
            _ when what.StartsWith("kv:", StringComparison.Ordinal) => session.May("config-key", CapPermissions.Read),
            _ => true,
        };
    }
}
