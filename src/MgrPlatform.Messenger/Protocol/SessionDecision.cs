namespace MgrPlatform.Messenger.Protocol;

/// <summary>The server's decision on a <see cref="SessionRequest"/>.</summary>
public closed record SessionDecision
{
    /// <param name="Session">A new session, or one whose first handshake was interrupted.</param>
    /// <param name="Replaced">The client's previous session, which it has abandoned. Its queued messages are lost.</param>
    public sealed record Open(Session Session, Session? Replaced = null) : SessionDecision;

    /// <summary>Resume the session where its last connection failed.</summary>
    public sealed record Resume(Session Session) : SessionDecision;

    /// <summary>The server does not have the session, so the client must open a new one.</summary>
    public sealed record Reset(bool Full) : SessionDecision;

    public sealed record Retry(ulong ConnectSequence) : SessionDecision;

    public sealed record RetryGlobal(ulong GlobalSequence) : SessionDecision;

    /// <summary>Both sides are connecting at once, and the server's own attempt wins.</summary>
    public sealed record Wait : SessionDecision;

    /// <summary>The limit on clients was reached. Close without a reply, so that the client tries another server.</summary>
    public sealed record Crowded(string Reason) : SessionDecision;

    /// <summary>The connection is stale. Close it without a reply.</summary>
    public sealed record Drop : SessionDecision;
}
