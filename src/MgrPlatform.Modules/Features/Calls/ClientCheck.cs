using System.Net;
using System.Net.NetworkInformation;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>
/// Checks the addresses that a module with its own key registers. They are blocklisted with the rights of the host or the monitors,
/// which the module's key may not have.
/// </summary>
internal static class ClientCheck
{
    /// <param name="others">The clients that other modules have registered.</param>
    /// <exception cref="ModuleCallException">An address cannot be that of a client of this module.</exception>
    public static void Require(ModuleClient client, IModuleBackend backend, IEnumerable<ModuleClient> others)
    {
        foreach (var text in client.SplitAddresses())
        {
            var problem = ClientAddress.Parse(text) switch
            {
                null => "a client's address has port 0 and a nonce, such as 10.0.0.1:0/123",
                var address when !IsOfThisHost(address.Ip, backend) => "it is not an address of this host",
                var address when backend.IsDaemonAddress(address) => "it belongs to a daemon",
                var address when others.SelectMany(static other => other.SplitAddresses()).Select(ClientAddress.Parse).Contains(address) =>
                    "another module has registered it",
                _ => null,
            };
            if (problem is not null)
            {
                throw new ModuleCallException(-Errno.AccessDenied, $"cannot register the client '{text}': {problem}");
            }
        }
    }

    /// <summary>A client takes the address that a monitor sees, which behind NAT is that of no interface.</summary>
    private static bool IsOfThisHost(IPAddress ip, IModuleBackend backend) =>
        ip.Equals(backend.OwnAddress?.Ip)
        || NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(static card => card.GetIPProperties().UnicastAddresses)
            .Any(own => own.Address.Equals(ip));
}
