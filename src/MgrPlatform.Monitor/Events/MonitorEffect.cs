using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Consensus;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Events;

/// <summary>
/// An action that the core asks its driver to perform. Effects must be executed in order. Store writes are not effects: the core
/// has already applied them, and requests a <see cref="Sync"/> to make them durable.
/// </summary>
public closed record MonitorEffect
{
    /// <summary>Send a message to a client. It is dropped if the connection has closed.</summary>
    public sealed record Send(long Connection, Message Message, ulong TransactionId, Features Features) : MonitorEffect;

    /// <summary>Send a message to another monitor. Messages may be lost, but those to one address are never reordered.</summary>
    /// <param name="Address">The address in the format of <see cref="EntityAddressVector.ToString"/>.</param>
    public sealed record SendToMonitor(string Address, Message Message) : MonitorEffect;

    /// <summary>
    /// Connect to the active manager, replacing any existing connection. Report <see cref="MonitorInput.ManagerLost"/> if the
    /// attempt fails or the connection is lost later.
    /// </summary>
    /// <param name="Connection">The core's ID for the connection. IDs are never reused.</param>
    public sealed record ConnectToManager(long Connection, EntityAddressVector Addresses) : MonitorEffect;

    /// <summary>Send a message on the latest manager connection once it is ready. It is dropped if the connection is lost.</summary>
    public sealed record SendToManager(Message Message, ulong TransactionId) : MonitorEffect;

    public sealed record Close(long Connection, string Reason) : MonitorEffect;

    /// <summary>
    /// Make all applied writes durable, and then report <see cref="MonitorInput.Stored"/> with this number. The driver may execute
    /// later effects first, because the core holds back everything that depends on the sync.
    /// </summary>
    public sealed record Sync(long Number) : MonitorEffect;

    /// <summary>A write was applied that is not urgent. Sync the store if no <see cref="Sync"/> follows within about a second.</summary>
    public sealed record SyncSoon : MonitorEffect;

    /// <summary>
    /// Report <see cref="MonitorInput.TimerFired"/> at this time of the monotonic clock. This replaces any earlier deadline of the
    /// same timer.
    /// </summary>
    public sealed record SetTimer(QuorumTimer Timer, TimeSpan Due) : MonitorEffect;

    public sealed record CancelTimer(QuorumTimer Timer) : MonitorEffect;

    /// <summary>Report <see cref="MonitorInput.Tick"/> at this time of the monotonic clock. This replaces any earlier request.</summary>
    public sealed record TickAt(TimeSpan Due) : MonitorEffect;

    /// <summary>Close all sessions with other monitors.</summary>
    public sealed record DropMonitors : MonitorEffect;

    /// <summary>This monitor's rank has changed. The messenger announces it to peers.</summary>
    public sealed record RankChanged(int Rank) : MonitorEffect;

    /// <summary>Write a line to the daemon's log, as opposed to the cluster log.</summary>
    public sealed record Report(LogLevel Level, string Text) : MonitorEffect;

    /// <summary>This monitor's configuration may have changed.</summary>
    public sealed record Configured(ConfigSnapshot Config) : MonitorEffect;

    /// <summary>A cluster log entry was committed.</summary>
    public sealed record Logged(Wire.Messages.Mon.LogEntry Entry) : MonitorEffect;

    public sealed record FlushLog : MonitorEffect;

    /// <summary>Run this outside the loop, and report its result as <see cref="MonitorInput.Computed"/>.</summary>
    public sealed record Compute(Func<CommandResult> Work) : MonitorEffect;

    /// <summary>Exit the process.</summary>
    /// <param name="IsFailure">True if the exit is an error that an operator should investigate.</param>
    public sealed record Exit(bool IsFailure, string Reason) : MonitorEffect;
}
