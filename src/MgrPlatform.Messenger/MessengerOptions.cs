using MgrPlatform.Messenger.Protocol;

namespace MgrPlatform.Messenger;

/// <summary>The limits and timeouts of an endpoint. The defaults are Ceph's where Ceph has them.</summary>
public sealed record MessengerOptions
{
    public static readonly MessengerOptions Default = new();

    /// <summary>The timeout for the handshake, up to an established session. The TCP connect has the same timeout.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A keepalive is sent to a peer that has been silent for this long.</summary>
    public TimeSpan KeepaliveInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A peer that has been silent for this long is disconnected. Time spent in the local handler does not count.</summary>
    public TimeSpan KeepaliveTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>A peer that reads nothing for this long is disconnected. By default it is <see cref="KeepaliveTimeout"/>.</summary>
    public TimeSpan? WriteTimeout { get; init; }

    /// <summary>The initial delay before a lossless session reconnects. It doubles after each failure, with 25% random jitter.</summary>
    public TimeSpan ReconnectDelay { get; init; } = TimeSpan.FromSeconds(0.1);

    /// <summary>The maximum reconnect delay.</summary>
    public TimeSpan ReconnectDelayLimit { get; init; } = TimeSpan.FromSeconds(3.2);

    /// <summary>How long a lossless session that the peer opened is kept while waiting for the peer to reconnect.</summary>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a closing connection may take to send its queued messages.</summary>
    public TimeSpan CloseTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a stopping endpoint waits for its connections and handlers.</summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The interval at which timeouts and limits are checked.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Lossy connections are checked once per this many ticks. They send no acknowledgements, so a server with thousands of them
    /// can check them less often.
    /// </summary>
    public int TicksPerLossyCheck { get; init; } = 1;

    /// <summary>The limits of each connection's send queue. When it is full, sending returns false.</summary>
    public SessionLimits Outbox { get; init; } = SessionLimits.Default;

    /// <summary>The maximum number of lossless sessions. Beyond it, new incoming sessions are lossy.</summary>
    public int Sessions { get; init; } = 1000;

    /// <summary>
    /// The maximum number of bytes that all connections together may buffer, in send queues and partly received messages. Beyond
    /// it, the lossy connections with the largest buffers are closed.
    /// </summary>
    public long HeldTotal { get; init; } = 1024L * 1024 * 1024;

    /// <summary>The minimum rate, in bytes per second, at which a peer must read. A slower peer times out as if it were silent.</summary>
    public int SlowestPeer { get; init; } = 64 * 1024;

    /// <summary>
    /// The maximum number of incoming lossy sessions. Beyond it, new connections are closed. One entity name may use at most half
    /// of them.
    /// </summary>
    public int Accepted { get; init; } = 100_000;

    /// <summary>The maximum number of accepted connections that have no session yet. Beyond it, the oldest is closed.</summary>
    /// <remarks>
    /// After a failover, all daemons of a cluster connect within a second, and those of a large host share one address. With a lower
    /// limit, their retries displace handshakes that are nearly finished.
    /// </remarks>
    public int Unauthenticated { get; init; } = 16_384;

    /// <summary>The limit on such connections from one IP address. Beyond it, the oldest from that address is closed.</summary>
    public int UnauthenticatedPerAddress { get; init; } = 4096;

    /// <summary>Small messages are combined into one socket write of up to about this many bytes.</summary>
    public int WriteBatch { get; init; } = 128 * 1024;

    /// <summary>
    /// Returns these options with the connection limits reduced to fit a file descriptor limit. A quarter of the descriptors is
    /// reserved for files and outgoing connections, so that clients cannot cut the daemon off from its peers.
    /// </summary>
    public MessengerOptions Within(int openFiles)
    {
        var unauthenticated = Math.Min(Unauthenticated, Math.Max(1, openFiles / 8));
        return this with
        {
            Unauthenticated = unauthenticated,
            UnauthenticatedPerAddress = Math.Min(UnauthenticatedPerAddress, Math.Max(1, unauthenticated / 2)),
            Accepted = Math.Min(Accepted, Math.Max(1, (openFiles / 4 * 3) - unauthenticated)),
        };
    }
}
