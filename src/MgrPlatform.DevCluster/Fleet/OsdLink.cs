using System.Security.Cryptography;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>Keeps one simulated OSD connected to a monitor and to the active manager. Only the fleet's loop calls it.</summary>
internal sealed class OsdLink(int osd, CephxKey key, MessengerEndpoint endpoint, OsdFleet fleet)
{
    public static readonly ConnectionMode[] Modes = [ConnectionMode.Crc, ConnectionMode.Secure];

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private CephxMonitorAuthenticator? _login;
    private ClientTickets? _tickets;
    private EntityAddressVector _managerAddresses = EntityAddressVector.Empty;
    private TimeSpan _monitorRetry;
    private TimeSpan _managerRetry;
    private int _monitorAttempts;

    public OsdSession? Monitor { get; private set; }

    public OsdSession? Manager { get; private set; }

    public int Handshakes => (Monitor?.IsConnecting == true ? 1 : 0) + (Manager?.IsConnecting == true ? 1 : 0);

    /// <summary>Why the monitors refuse this OSD's key; null if they do not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Replaces the connections that have closed.</summary>
    /// <param name="handshakes">How many more connections the fleet may open now.</param>
    /// <returns>Whether a new session with a monitor has started.</returns>
    public bool Maintain(ClusterMaps maps, TimeSpan now, ref int handshakes)
    {
        var hasNewMonitor = MaintainMonitor(maps, now, ref handshakes);
        MaintainManager(maps, now, ref handshakes);
        return hasNewMonitor;
    }

    private bool MaintainMonitor(ClusterMaps maps, TimeSpan now, ref int handshakes)
    {
        if (Monitor?.Closed is { } reason)
        {
            Refusal = reason.Kind == CloseKind.AuthenticationRefused ? reason.Text : null;
            Monitor = null;
            _monitorRetry = now + RetryDelay;
        }

        if (Monitor is null && Refusal is null && now >= _monitorRetry && handshakes > 0 && maps.MonMap is { Ranks.Count: > 0 } map)
        {
            handshakes--;
            var name = map.Ranks[(osd + _monitorAttempts++) % map.Ranks.Count];
            var services = EntityType.Monitor | EntityType.Osd | EntityType.Manager;
            var entity = new EntityName(EntityType.Osd, $"{osd}");
            _login = new CephxMonitorAuthenticator(entity, key, services, null, RandomNumberGenerator.Fill);
            Monitor = Connect(EntityType.Monitor, map.Monitors[name].Addresses, _login);
        }

        if (Monitor is not { IsReady: true, IsStarted: false })
        {
            return false;
        }

        Monitor.IsStarted = true;
        _tickets = _login!.Tickets;
        return true;
    }

    private void MaintainManager(ClusterMaps maps, TimeSpan now, ref int handshakes)
    {
        var active = maps.MgrMap?.ActiveAddresses ?? EntityAddressVector.Empty;
        if (!ReferenceEquals(active, _managerAddresses) && !active.Equals(_managerAddresses))
        {
            Manager?.Connection.Close("another manager is active");
            Manager = null;
            _managerRetry = now;
        }

        _managerAddresses = active;
        if (Manager?.Closed is { } reason)
        {
            Manager = null;
            _managerRetry = now + RetryDelay;
            if (reason.Kind == CloseKind.AuthenticationRefused)
            {
                _tickets = null;
                Monitor?.Connection.Close("the ticket for the manager has expired");
            }
        }

        if (Manager is null && now >= _managerRetry && handshakes > 0 && maps.MgrMap is { Available: true } && active.Msgr2 is not null
            && _tickets is { } tickets && tickets.Services.TryGetValue(EntityType.Manager, out var ticket))
        {
            handshakes--;
            var login = new CephxServiceAuthenticator(tickets.GlobalId, ticket, RandomNumberGenerator.Fill);
            Manager = Connect(EntityType.Manager, active, login);
        }

        if (Manager is { IsReady: true, IsStarted: false })
        {
            Manager.IsStarted = true;
            Manager.Send(new MMgrOpen($"{osd}", "", false, null, null, null, null));
        }
    }

    private OsdSession Connect(EntityType peer, EntityAddressVector addresses, IClientAuthenticator login)
    {
        return new OsdSession(fleet, Open);

        PeerConnection Open(IPeerHandler handler) =>
            endpoint.Connect(addresses, new ConnectOptions(peer, PeerPolicy.Lossy, () => login, handler) { Modes = Modes });
    }
}
