using MgrPlatform.Messenger.Protocol;

namespace MgrPlatform.Messenger.Connections;

/// <summary>The decision on a client's session request, and the connection that it applies to.</summary>
/// <param name="Connection">The connection that the link now belongs to, or null if the client gets no session.</param>
/// <param name="Before">
/// Must complete before the new link continues: the connection's previous link, or a running call of its handler.
/// </param>
/// <param name="IsLost">The handler must be notified that the connection's previous session was lost.</param>
internal sealed record SessionResolution(
    SessionDecision Decision, PeerConnection? Connection = null, Task? Before = null, bool IsLost = false);
