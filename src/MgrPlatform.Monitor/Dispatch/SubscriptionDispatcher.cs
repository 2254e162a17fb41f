using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Handles subscription requests. A subscription is ignored if no service offers it or if the client lacks the caps for it.
/// </summary>
internal sealed class SubscriptionDispatcher(MonitorContext monitor)
{
    private const int SubscriptionLimit = 256;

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
            if (monitor.IsReadable)
            {
                Update(session, subscription);
            }
            else
            {
                monitor.DeferredUpdates.Add(session, subscription);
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
        while (monitor.IsReadable && monitor.DeferredUpdates.Take() is { } session)
        {
            foreach (var subscription in session.Subscriptions.Values.Where(static subscription => subscription.IsDeferred).ToList())
            {
                subscription.IsDeferred = false;
                Update(session, subscription);
            }

            if (monitor.Budget.IsSpent)
            {
                return;
            }
        }
    }

    private void Update(MonitorSession session, SessionSubscription subscription) =>
        monitor.Services.FirstOrDefault(service => service.Offers(subscription.What))?.Update(session, subscription);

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
