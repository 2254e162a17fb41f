using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Messenger.Transport;
using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Manager.Settings;

/// <summary>A local address and a range of ports. The manager listens on the first free one.</summary>
public sealed record ListenRange(IPAddress Address, int FirstPort, int LastPort)
{
    /// <summary>Finds out whether one could listen here now, and does not.</summary>
    /// <exception cref="ClientException">Listening is not possible. The message explains the fix.</exception>
    internal Task CheckAsync(ITransport transport, CancellationToken cancellationToken) => OpenAsync(
        async endPoint =>
        {
            await using var listener = await transport.BindAsync(endPoint, cancellationToken);
            return true;
        });

    /// <summary>Listens at the first port that is free.</summary>
    /// <exception cref="ClientException">No port is free, or the address is not local. The message explains the fix.</exception>
    internal async Task<T> OpenAsync<T>(Func<IPEndPoint, Task<T>> listen)
    {
        for (var port = FirstPort; ; port++)
        {
            try
            {
                return await listen(new IPEndPoint(Address, port));
            }
            catch (AddressInUseException) when (port < LastPort)
            {
                // The next one.
            }
            catch (AddressInUseException)
            {
                throw new ClientException(
                    Errno.AddressInUse,
                    FirstPort == LastPort
                        ? $"cannot listen on {new IPEndPoint(Address, FirstPort)}: address already in use; "
                            + "choose another port, or omit the port, in --address or public_addr"
                        : string.Create(
                            CultureInfo.InvariantCulture,
                            $"all ports from {FirstPort} to {LastPort} are in use on {Address}; raise ms_bind_port_max"));
            }
            catch (SocketException error)
            {
                throw new ClientException(
                    Errno.AddressNotAvailable,
                    $"the manager cannot listen on {new IPEndPoint(Address, port)}: {error.Message}; "
                        + "specify an address of this host with --address, public_addr or public_network",
                    error);
            }
        }
    }
}
