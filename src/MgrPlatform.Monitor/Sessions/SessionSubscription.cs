namespace MgrPlatform.Monitor.Sessions;

/// <summary>A client's subscription to a map or another stream of updates.</summary>
public sealed class SessionSubscription(string what, ulong next, bool isOnce)
{
    /// <summary>The subscription's name, such as <c>osdmap</c> or <c>kv:mgr/</c>.</summary>
    public string What { get; } = what;

    /// <summary>The next version that the client wants; 0 for the latest.</summary>
    public ulong Next { get; internal set; } = next;

    /// <summary>The last content that was sent, for a service that sends an update only if the content differs.</summary>
    public object? Sent { get; set; }

    /// <summary>Whether the subscription is removed after its first update.</summary>
    public bool IsOnce { get; } = isOnce;

    /// <summary>Whether an update is queued for a later step.</summary>
    internal bool IsDeferred { get; set; }

    /// <summary>Whether the deferred update is the next piece of a history.</summary>
    internal bool IsCatchingUp { get; set; }
}
