using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger;

/// <summary>The settings of an outgoing connection.</summary>
/// <param name="PeerType">The expected entity type. The connection fails if the peer has another.</param>
/// <param name="Policy">A lossy connection makes one attempt and never reconnects. A lossless one reconnects until it is closed.</param>
/// <param name="Authenticator">
/// Creates the authenticator for each attempt. Returns null if no credentials are available at the moment.
/// </param>
public sealed record ConnectOptions(
    EntityType PeerType, PeerPolicy Policy, Func<IClientAuthenticator?> Authenticator, IPeerHandler Handler)
{
    /// <summary>The acceptable connection modes, in order of preference. Ceph's daemons prefer secure mode for monitors.</summary>
    public IReadOnlyList<ConnectionMode> Modes { get; init; } = [ConnectionMode.Secure, ConnectionMode.Crc];

    /// <summary>
    /// For a lossless session that either side may open: the entity name with which the peer authenticates when it connects, such
    /// as <c>mon.</c> for monitors.
    /// </summary>
    public EntityName? PeerName { get; init; }

    /// <summary>The initial value of <see cref="PeerConnection.Tag"/>.</summary>
    public object? Tag { get; init; }
}
