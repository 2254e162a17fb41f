using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The identity of an authenticated client. With the auth method none, it is the identity that the client claims.</summary>
/// <param name="AllowAll">Whether the client has full access regardless of its caps.</param>
/// <param name="Caps">The client's caps for this type of service, as text.</param>
public sealed record AuthenticatedPeer(EntityName Name, ulong GlobalId, bool AllowAll, string Caps)
{
    /// <summary>The creation time of the pending key if the client authenticated with it, or null if it used its current key.</summary>
    public UTime? PendingKeyStamp { get; init; }
}
