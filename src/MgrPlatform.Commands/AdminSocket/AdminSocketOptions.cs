namespace MgrPlatform.Commands.AdminSocket;

/// <summary>The path, reported version, limits and timeouts of an <see cref="AdminSocketServer"/>.</summary>
public sealed record AdminSocketOptions
{
    public required string Path { get; init; }

    /// <summary>The Ceph version that this daemon reports in <c>version</c> and <c>git_version</c>, in Ceph's format.</summary>
    public Func<string> CephVersion { get; init; } =
        static () => "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)";

    /// <summary>Why a client is refused, or null if it is served.</summary>
    public Func<AdminSocketPeer, string?>? FindRefusal { get; init; }

    /// <summary>Called with a refused client and the reason, at most once a second.</summary>
    public Action<AdminSocketPeer, string>? OnRefused { get; init; }

    /// <summary>Further connections get EAGAIN and are closed.</summary>
    public int MaximumConnections { get; init; } = 2048;

    public int MaximumRequestBytes { get; init; } = 1024 * 1024;

    /// <summary>The time within which a client must send its complete request.</summary>
    public TimeSpan RequestTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time within which a client must read the complete reply.</summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a stop waits for running commands before it cancels them.</summary>
    public TimeSpan StopTime { get; init; } = TimeSpan.FromSeconds(5);
}
