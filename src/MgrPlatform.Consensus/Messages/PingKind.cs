namespace MgrPlatform.Consensus.Messages;

/// <summary>What <see cref="PingMessage.Stamp"/> means.</summary>
public enum PingKind
{
    /// <summary>The stamp is unused.</summary>
    Alive = 1,

    /// <summary>The stamp of the <see cref="EchoRequest"/>.</summary>
    EchoReply = 2,

    /// <summary>The sender's monotonic clock, to measure the round trip.</summary>
    EchoRequest = 3,

    /// <summary>The latency of the sender's disk or of its slowest link, whichever is higher.</summary>
    Latency = 4,

    /// <summary>The length of a stall that delays the sender's replies now, such as the age of a running disk sync.</summary>
    Stalled = 5,

    /// <summary>The stamp is unused. The ping only announces a change of <see cref="PingMessage.Links"/>.</summary>
    LinksChanged = 6,
}
