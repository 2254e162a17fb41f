using System.Net;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Messenger.Tests.Endpoints;

public sealed class SourceAddressTests
{
    [Fact]
    public async Task A_client_cannot_choose_the_address_that_network_capabilities_check()
    {
        var transport = new MemoryTransport();
        await using var ends = await TestEndpoints.StartAsync(transport);
        var declared = new EntityAddress(EntityAddressType.Msgr2, 7, new IPEndPoint(IPAddress.Parse("10.1.2.3"), 6800));
        await using var client = new MessengerEndpoint(
            new LocalEntity(EntityType.Client, new EntityAddressVector([declared]), Nonce: 7),
            MessengerOptions.Default,
            transport,
            TimeProvider.System,
            NullLogger<MessengerEndpoint>.Instance);

        client.Connect(ends.Address, ends.Options(PeerPolicy.Lossy));
        await ends.ServerHandler.NextAsync<RecordingHandler.Ready>();

        var peer = Assert.Single(ends.Server.Connections).Peer!;
        Assert.Equal(declared.EndPoint, peer.Addresses.Legacy.EndPoint);
        Assert.Equal(IPAddress.Loopback, peer.SocketAddress.EndPoint!.Address);
    }
}
