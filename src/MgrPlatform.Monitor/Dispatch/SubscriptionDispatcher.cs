using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>Takes subscriptions. A name that nobody offers is ignored, as is one that its client may not have.</summary>
internal sealed class SubscriptionDispatcher(MonitorContext monitor)
{
    private const int SubscriptionLimit = 256;

    /// <summary>Updates that were put off can be sent now.</summary>
    public bool HasBacklog => monitor.IsReadable && !monitor.Owed.IsEmpty;

    public void Take(MonitorSession session, MMonSubscribe message)
    {
        session.HostName = message.HostName;
        foreach (var (what, wanted) in message.Wanted)
        {
            if (!MayHave(session, what) || session.Subscriptions.Count >= SubscriptionLimit)
            {
                continue;
            }

            if (what.StartsWith("log-", StringComparison.Ordinal))
            {
                // A client hears the log at one level: the last that it asked for.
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
                monitor.Owed.Add(session, subscription);
            }
        }
    }

    /// <summary>Subscribers that missed an update receive it as soon as the state is readable.</summary>
    public void OweAll()
    {
        foreach (var session in monitor.Sessions)
        {
            foreach (var subscription in session.Subscriptions.Values)
            {
                monitor.Owed.Add(session, subscription);
            }
        }
    }

    /// <summary>
    /// The state may be shown now. It may not while a commit is under way, and who subscribes at such a moment would else wait until
    /// something changes: for ever, perhaps. Serves at least one session, and more as long as the step's budget lasts.
    /// </summary>
    public void UpdateOwed()
    {
        while (monitor.IsReadable && monitor.Owed.Take() is { } session)
        {
            foreach (var subscription in session.Subscriptions.Values.Where(static subscription => subscription.IsOwed).ToList())
            {
                subscription.IsOwed = false;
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

    private static bool MayHave(MonitorSession session, string what)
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
            _ when what.StartsWith("kv:", StringComparison.Ordinal) => session.May("config-key", CapPermissions.Read), // Secrets lie there.
            _ => true,
        };
    }
}
