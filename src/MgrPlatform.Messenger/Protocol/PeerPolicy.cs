using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The session policy for one type of peer.</summary>
/// <param name="IsLossy">Whether a session ends when its connection does.</param>
/// <param name="Required">Features that the peer must have.</param>
public sealed record PeerPolicy(bool IsLossy, Features Required = Features.MessageAddress2)
{
    public static readonly PeerPolicy Lossy = new(IsLossy: true);

    public static readonly PeerPolicy Lossless = new(IsLossy: false);
}
