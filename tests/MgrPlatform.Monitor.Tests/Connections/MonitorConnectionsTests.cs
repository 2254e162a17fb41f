using System.Security.Cryptography;
using System.Threading.Channels;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Connections;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Monitor.Tests.Connections;

public sealed class MonitorConnectionsTests
{
    private const int Lower = 1;
    private const int Higher = 2;
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);
    private readonly MemoryTransport _network = new();
    private readonly CephxKey _key = CephxKey.Create(KeyType.Aes, UTime.From(DateTimeOffset.UtcNow), RandomNumberGenerator.Fill);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_peer_exit_is_detected_whichever_side_opened_the_connection(bool isOpenedByIt)
    {
        await using var survivor = await ConnectedMonitor.StartAsync(_network, _key, Lower);
        await using var other = await ConnectedMonitor.StartAsync(_network, _key, Higher);
        await (isOpenedByIt ? MeetAsync(other, Lower, survivor) : MeetAsync(survivor, Higher, other));

        await other.DisposeAsync();

        await AssertLostAsync(survivor, Higher);
    }

    [Fact]
    public async Task A_second_peer_exit_is_detected_before_the_next_reconnect_attempt()
    {
        await using var survivor = await ConnectedMonitor.StartAsync(_network, _key, Higher, Never);
        survivor.Say(Lower);
        await AssertLostAsync(survivor, Lower);
        await using var other = await ConnectedMonitor.StartAsync(_network, _key, Lower);
        await MeetAsync(other, Higher, survivor);

        await other.DisposeAsync();

        await AssertLostAsync(survivor, Lower);
    }

    [Fact]
    public async Task A_monitor_that_loses_a_connection_race_is_not_delayed_by_the_backoff_of_its_peer()
    {
        await using var first = await ConnectedMonitor.StartAsync(_network, _key, Lower, Never);
        first.Say(Higher);
        await AssertLostAsync(first, Higher);
        await using var second = await ConnectedMonitor.StartAsync(_network, _key, Higher);

        await MeetAsync(second, Lower, first);
    }

    [Fact]
    public async Task A_client_that_authenticates_with_the_monitor_key_gets_a_client_session()
    {
        await using var monitor = await ConnectedMonitor.StartAsync(_network, _key, Lower);
        await using var client = new MessengerEndpoint(
            new LocalEntity(EntityType.Client, EntityAddressVector.Empty, MessengerEndpoint.NewNonce()),
            MessengerOptions.Default, _network, TimeProvider.System, NullLogger<MessengerEndpoint>.Instance);
        var (keys, now) = (new PeerKeys(_key), UTime.From(DateTimeOffset.UtcNow));
        var handler = new MonitorConnections(
            Channel.CreateUnbounded<MonitorInput>().Writer, new ClientInbox(8, 1024, 8, static () => { }), keys, () => now);

        client.Connect(
            ConnectedMonitor.AddressOf(Lower),
            new ConnectOptions(EntityType.Monitor, PeerPolicy.Lossy, () => keys.Authenticator(now, RandomNumberGenerator.Fill), handler)
            {
                Tag = monitor.Address,
            });

        var ready = Assert.IsType<MonitorInput.ClientReady>(await monitor.FirstClientInputAsync());
        Assert.Equal("mon.", ready.Peer.Identity!.Name.ToString());
    }

    private static async Task MeetAsync(ConnectedMonitor opener, int rank, ConnectedMonitor listener)
    {
        opener.Say(rank);
        Assert.Equal(opener.Address, Assert.IsType<MonitorInput.MonitorMessage>(await listener.NextAsync()).Address);
    }

    private static async Task AssertLostAsync(ConnectedMonitor survivor, int rank) => Assert.Equal(
        ConnectedMonitor.AddressOf(rank).ToString(), Assert.IsType<MonitorInput.MonitorLost>(await survivor.NextAsync()).Address);
}
