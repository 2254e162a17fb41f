namespace MgrPlatform.Commands.AdminSocket;

/// <summary>Where an <see cref="AdminSocketServer"/> listens, what it says of itself, and how patient it is.</summary>
public sealed record AdminSocketOptions
{
    public required string Path { get; init; }

    /// <summary>
    /// What <c>version</c> and <c>git_version</c> answer from: the version of Ceph that this daemon passes for, as Ceph prints it.
    /// </summary>
    public Func<string> CephVersion { get; init; } =
        static () => "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)";

    /// <summary>Why a client is refused, or null if it is served.</summary>
    public Func<AdminSocketPeer, string?>? FindRefusal { get; init; }

    /// <summary>Called with a refused client and the reason, at most once a second.</summary>
    public Action<AdminSocketPeer, string>? OnRefused { get; init; }

    /// <summary>A connection beyond this many is answered EAGAIN and closed.</summary>
    public int MaximumConnections { get; init; } = 128;

    public int MaximumRequestBytes { get; init; } = 1024 * 1024;

    /// <summary>A request that has not arrived whole by then is given up.</summary>
    public TimeSpan RequestTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>An answer that has not been read whole by then is given up.</summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a stop waits for commands that are being answered.</summary>
    public TimeSpan StopTime { get; init; } = TimeSpan.FromSeconds(5);
}
