using MgrPlatform.Monitor.Sessions;

namespace MgrPlatform.Monitor.Services;

/// <summary>
/// The sessions with deferred subscription updates. An update is deferred if the state is not readable or the step's budget is
/// spent, or if the client is behind. Each session is queued only once.
/// </summary>
internal sealed class DeferredSubscriptions
{
    private readonly Dictionary<long, MonitorSession> _sessions = [];
    private readonly Queue<long> _order = [];

    public bool IsEmpty => _sessions.Count == 0;

    public int Count => _sessions.Count;

    public void Add(MonitorSession session, SessionSubscription subscription)
    {
        subscription.IsDeferred = true;
        if (_sessions.TryAdd(session.Connection, session))
        {
            _order.Enqueue(session.Connection);
        }
    }

    public void Remove(long connection)
    {
        if (_sessions.Remove(connection) && _sessions.Count == 0)
        {
            _order.Clear();
        }
    }

    /// <summary>Returns the session that has waited longest, or null.</summary>
    public MonitorSession? Take()
    {
        while (_order.TryDequeue(out var connection))
        {
            if (_sessions.Remove(connection, out var session))
            {
                return session;
            }
        }

        return null;
    }
}
