using System.Security.Cryptography;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// The latest tickets and rotating keys from the monitors, for authenticating to other daemons and for verifying clients. All
/// members are thread-safe.
/// </summary>
public sealed class ClusterCredentials
{
    private readonly MonitorClientOptions _options;
    private readonly Action _refreshTickets;
    private readonly Action _refreshRotatingKeys;
    private ClientTickets? _tickets;
    private RotatingKeys? _rotating;
    private ulong _globalId;
    private bool _isOpen;

    internal ClusterCredentials(MonitorClientOptions options, Action refreshTickets, Action refreshRotatingKeys)
    {
        _options = options;
        _refreshTickets = refreshTickets;
        _refreshRotatingKeys = refreshRotatingKeys;
    }

    /// <summary>The global ID, or zero before the first authentication.</summary>
    public ulong GlobalId => Volatile.Read(ref _globalId);

    public ClientTickets? Tickets => Volatile.Read(ref _tickets);

    /// <summary>The service's rotating keys. Null until they arrive, and always for a client.</summary>
    public RotatingKeys? RotatingKeys => Volatile.Read(ref _rotating);

    /// <summary>
    /// Creates an authenticator for a connection to a manager, OSD or metadata server. Returns null if there is no ticket for that
    /// service, which <see cref="Messenger.ConnectOptions"/> treats as missing credentials.
    /// </summary>
    public IClientAuthenticator? AuthenticatorFor(EntityType service)
    {
        if (Tickets is { } tickets)
        {
            return tickets.Services.TryGetValue(service, out var ticket)
                ? new CephxServiceAuthenticator(tickets.GlobalId, ticket, RandomNumberGenerator.Fill)
                : null;
        }

        return Volatile.Read(ref _isOpen) ? new NoneClientAuthenticator(_options.Name, GlobalId, isMonitor: false) : null;
    }

    /// <summary>
    /// Creates a verifier for an incoming connection from the service's rotating keys. Returns null if clients cannot be verified
    /// yet, which makes <see cref="Messenger.AcceptOptions"/> close the connection.
    /// </summary>
    /// <param name="modes">The connection modes to accept.</param>
    public IServerAuthenticator? VerifierFor(EntityType service, IReadOnlyList<ConnectionMode> modes)
    {
        if (RotatingKeys is not null)
        {
            return new KeyRefreshingVerifier(
                new CephxServiceVerifier(service, FindRotatingKey, modes, RandomNumberGenerator.Fill),
                _refreshRotatingKeys);
        }

        return Volatile.Read(ref _isOpen) && Tickets is null ? new NoneServerAuthenticator(static _ => 0) : null;
    }

    /// <summary>Requests new tickets. Call it when a service rejects a ticket, because the service may have new keys.</summary>
    public void RefreshTickets() => _refreshTickets();

    internal void Take(MonitorClientEffect.TicketsChanged changed)
    {
        Volatile.Write(ref _globalId, changed.GlobalId);
        Volatile.Write(ref _tickets, changed.Tickets);
        Volatile.Write(ref _isOpen, true);
    }

    internal void Take(MonitorClientEffect.RotatingKeysChanged changed) => Volatile.Write(ref _rotating, changed.Keys);

    private CephxKey? FindRotatingKey(ulong id) =>
        RotatingKeys is { } rotating && rotating.Keys.TryGetValue(id, out var found) ? found.Key : null;

    /// <summary>A rejected peer may be valid and the local keys stale, so a rejection triggers a key refresh.</summary>
    private sealed class KeyRefreshingVerifier(IServerAuthenticator inner, Action refreshKeys) : IServerAuthenticator
    {
        public ServerAuthStep Begin(AuthRequest request) => Pass(inner.Begin(request));

        public ServerAuthStep Continue(byte[] payload) => Pass(inner.Continue(payload));

        private ServerAuthStep Pass(ServerAuthStep step)
        {
            if (step is ServerAuthStep.Refused)
            {
                refreshKeys();
            }

            return step;
        }
    }
}
