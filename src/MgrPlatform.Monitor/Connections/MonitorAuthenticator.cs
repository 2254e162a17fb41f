using MgrPlatform.Messenger.Auth;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// Authenticates incoming connections: other monitors by their shared key, and all other peers with cephx. Clients cannot be
/// authenticated without a quorum, and are then disconnected without a reply.
/// </summary>
internal sealed class MonitorAuthenticator(
    Func<KeyServer> keys, PeerKeys peers, IReadOnlyList<ConnectionMode> modes, Func<UTime> now, FillRandom random) : IServerAuthenticator
{
    private IServerAuthenticator? _inner;

    public ServerAuthStep Begin(AuthRequest request)
    {
        if (request.Payload is [Authorizer.Version, ..])
        {
            return BeginWithMonitor(request);
        }

        var current = keys();
        if (!current.IsReady)
        {
            return new ServerAuthStep.NotNow("cannot authenticate clients without a quorum");
        }

        _inner = new CephxMonitorVerifier(current, modes, now(), random);
        return _inner.Begin(request);
    }

    public ServerAuthStep Continue(byte[] payload) =>
        _inner?.Continue(payload) ?? new ServerAuthStep.NotNow("the peer continued an authentication that it had not started");

    public ulong ReserveGlobalId() => _inner?.ReserveGlobalId() ?? 0;

    // A ticket does not identify the mon. key that encrypted it, so each accepted key is tried.
    private ServerAuthStep BeginWithMonitor(AuthRequest request)
    {
        ServerAuthStep? reply = null;
        foreach (var key in peers.Accepted)
        {
            _inner = new CephxServiceVerifier(EntityType.Monitor, id => id == PeerKeys.KeyId ? key : null, modes, random);
            reply = _inner.Begin(request);
            if (reply is ServerAuthStep.Send)
            {
                break;
            }
        }

        return reply!;
    }
}
