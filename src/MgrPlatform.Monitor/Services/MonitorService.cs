using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Monitor.Services;

/// <summary>
/// A part of a monitor that handles commands, messages and subscriptions. A service that also stores state derives from
/// <see cref="PaxosService"/>. Only the monitor's loop calls it.
/// </summary>
public abstract class MonitorService(MonitorContext monitor)
{
    /// <summary>The commands of this service.</summary>
    public virtual IReadOnlyList<MonitorCommand> Commands => [];

    /// <summary>The message types that this service handles.</summary>
    public virtual IReadOnlyList<MessageType> Messages => [];

    /// <summary>
    /// A time on the monotonic clock at which <see cref="Tick"/> must run ahead of its regular interval; null for none. The tick
    /// must clear or advance a time that has passed, or the loop spins.
    /// </summary>
    internal virtual TimeSpan? WakeAt => null;

    protected MonitorContext Monitor { get; } = monitor;

    /// <summary>Whether this service provides the subscription with this name.</summary>
    public virtual bool Offers(string subscription) => false;

    /// <summary>Sends the updates that a subscriber lacks, through <see cref="MonitorContext.Deliver"/>.</summary>
    public virtual void Update(MonitorSession session, SessionSubscription subscription)
    {
    }

    /// <summary>Handles a message from the committed state. Returns false if it needs a change, which only the leader can make.</summary>
    public virtual bool TryReply(MonitorOperation operation) => false;

    /// <summary>Called every few seconds on every quorum member. Only the leader may propose.</summary>
    public virtual void Tick()
    {
    }

    /// <summary>Called when a quorum has formed and this monitor's state is up to date. A leader may not be writeable yet.</summary>
    public virtual void OnReadable()
    {
    }

    /// <summary>
    /// Called after <see cref="OnReadable"/>. On the leader, it is called once writes are possible, after
    /// <see cref="PaxosService.CreatePending"/>.
    /// </summary>
    public virtual void OnActive()
    {
    }

    /// <summary>Called when this monitor leaves the quorum. The service must discard leader-only state, such as beacon times.</summary>
    public virtual void OnRestart()
    {
    }

    /// <summary>Called when a client has authenticated.</summary>
    public virtual void OnSessionStart(MonitorSession session)
    {
    }

    /// <summary>Called when a client's connection has closed.</summary>
    public virtual void OnSessionEnd(MonitorSession session)
    {
    }
}
