using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>Opens a term's port, and decides how its peers authenticate.</summary>
internal sealed class TermListener(ListenRange place, MonitorClient monitors, RunningOptions running, ClusterState state)
{
    /// <summary>Listens on the first free port, and publishes the addresses to modules.</summary>
    public async Task<EntityAddressVector> ListenAsync(MessengerEndpoint endpoint, DaemonServer server, CancellationToken cancellationToken)
    {
        var accept = new AcceptOptions(
            () => monitors.Credentials.VerifierFor(EntityType.Manager, TermOptions.Modes(running.Current)),
            static _ => PeerPolicy.Lossy,
            server);
        var addresses = await place.OpenAsync(address => endpoint.ListenAsync([address], accept, cancellationToken));
        state.SetAddresses([.. addresses.Addresses.Select(static address => address.EndPoint!.Address.ToString()).Distinct()]);
        return addresses;
    }
}
