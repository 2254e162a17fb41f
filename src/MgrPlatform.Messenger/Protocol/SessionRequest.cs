using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>An authenticated client's request to open or resume a session.</summary>
public closed record SessionRequest
{
    public sealed record Open(ClientIdent Ident) : SessionRequest;

    public sealed record Resume(SessionReconnect Reconnect) : SessionRequest;
}
