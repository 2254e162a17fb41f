using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Monitor.Services;

/// <summary>
/// A part of a monitor that answers commands, messages and subscriptions. One that also commits something is a <see cref="PaxosService"/>.
/// Called by one loop only.
/// </summary>
public abstract class MonitorService(MonitorContext monitor)
{
    /// <summary>The commands of this service.</summary>
    public virtual IReadOnlyList<MonitorCommand> Commands => [];

    /// <summary>The kinds of message that are this service's to answer.</summary>
    public virtual IReadOnlyList<MessageType> Messages => [];

    /// <summary>
    /// A moment, on the steady clock, for which <see cref="Tick"/> should not wait for its turn; null for none. One that is past must be
    /// gone after that tick.
    /// </summary>
    internal virtual TimeSpan? WakeAt => null;

    protected MonitorContext Monitor { get; } = monitor;

    /// <summary>Whether a subscription of this name is this service's.</summary>
    public virtual bool Offers(string subscription) => false;

    /// <summary>Sends what a client wants and does not have yet, through <see cref="MonitorContext.Deliver"/>.</summary>
    public virtual void Update(MonitorSession session, SessionSubscription subscription)
    {
    }

    /// <summary>Answers a message from the committed state; false when the leader must see it.</summary>
    public virtual bool TryReply(MonitorOperation operation) => false;

    /// <summary>Every few seconds, on every member of a quorum. Only the leader may propose.</summary>
    public virtual void Tick()
    {
    }

    /// <summary>
    /// A quorum has formed, and this member's state is as new as the quorum's. A leader may have to wait before it writes.
    /// </summary>
    public virtual void OnReadable()
    {
    }

    /// <summary>The same, and the leader may write: there after <see cref="PaxosService.CreatePending"/>.</summary>
    public virtual void OnActive()
    {
    }

    /// <summary>The quorum is gone: forget what only a leader knows (times of beacons …).</summary>
    public virtual void OnRestart()
    {
    }

    /// <summary>A client has logged in.</summary>
    public virtual void OnSessionStart(MonitorSession session)
    {
    }

    /// <summary>A client's connection has ended.</summary>
    public virtual void OnSessionEnd(MonitorSession session)
    {
    }
}
