using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Monitor.Sessions;

/// <summary>A client's request, from its arrival until its reply.</summary>
/// <param name="TransactionId">The client's ID for the request, which the reply repeats.</param>
/// <param name="Route">Set if another monitor forwarded the request.</param>
public sealed record MonitorOperation(MonitorSession Session, Message Message, ulong TransactionId, ForwardRoute? Route = null)
{
    /// <summary>The size of the message in bytes.</summary>
    public int Size { get; init; }

    /// <summary>
    /// The election epoch in which the request arrived. A forwarded request from an older epoch is dropped, because the forwarding
    /// monitor resends it.
    /// </summary>
    internal uint ElectionEpoch { get; init; }

    /// <summary>Numbers the requests in the order in which this monitor received them.</summary>
    internal long Arrival { get; set; }

    /// <summary>True once the request is finished. A request gets at most one reply.</summary>
    internal bool HasReply { get; set; }

    /// <summary>Set when the request has been handled and only its reply is left to send: the OSD maps from this epoch on.</summary>
    internal ulong? MapsOwedFrom { get; set; }
}
