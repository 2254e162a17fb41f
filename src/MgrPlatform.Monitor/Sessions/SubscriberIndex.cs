namespace MgrPlatform.Monitor.Sessions;

/// <summary>The sessions that have each subscription, so that a commit does not visit thousands of sessions that ignore it.</summary>
internal sealed class SubscriberIndex
{
    private readonly SortedDictionary<string, SortedDictionary<long, MonitorSession>> _byName = new(StringComparer.Ordinal);

    public void Add(string name, MonitorSession session)
    {
        if (!_byName.TryGetValue(name, out var sessions))
        {
            _byName[name] = sessions = [];
        }

        sessions[session.Connection] = session;
    }

    public void Remove(string name, MonitorSession session)
    {
        if (_byName.TryGetValue(name, out var sessions) && sessions.Remove(session.Connection) && sessions.Count == 0)
        {
            _byName.Remove(name);
        }
    }

    /// <summary>Returns a copy, because serving a subscription can end it.</summary>
    public List<(MonitorSession Session, SessionSubscription Subscription)> Find(Func<string, bool> isWanted)
    {
        List<(MonitorSession, SessionSubscription)> found = [];
        foreach (var (name, sessions) in _byName)
        {
            if (isWanted(name))
            {
                found.AddRange(sessions.Values.Select(session => (session, session.Subscriptions[name])));
            }
        }

        return found;
    }
}
