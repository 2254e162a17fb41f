using System.Security.Cryptography;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands.Keys;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Integration.Tests.BadPeers;

/// <summary>A peer that connects to a monitor and violates the protocol.</summary>
internal sealed class BadPeer : IAsyncDisposable
{
    public static readonly EntityName Admin = new(EntityType.Client, "admin");

    private readonly RealCluster _cluster;
    private readonly TappedTransport _transport = new();
    private readonly MessengerEndpoint _endpoint;
    private readonly Task _reading;

    /// <param name="reading">While this is not done, nothing is taken that monitors send.</param>
    public BadPeer(RealCluster cluster, EntityType type = EntityType.Client, Task? reading = null)
    {
        _cluster = cluster;
        _reading = reading ?? Task.CompletedTask;
        _endpoint = new MessengerEndpoint(
            new LocalEntity(type, EntityAddressVector.Empty, MessengerEndpoint.NewNonce()),
            MessengerOptions.Default with { StopTimeout = TimeSpan.FromSeconds(20) },
            _transport, TimeProvider.System, NullLogger<MessengerEndpoint>.Instance);
    }

    public static UTime Now => UTime.From(DateTimeOffset.UtcNow);

    public CephxKey KeyOf(EntityName name) =>
        KeyringFile.Read(_cluster.Keyring).Entries.First(entry => entry.Name == name).Key!;

    /// <summary>With the administrator's key, the right one or another.</summary>
    public static IClientAuthenticator Login(EntityName name, CephxKey key) =>
        new CephxMonitorAuthenticator(name, key, EntityType.Monitor | EntityType.Manager, earlier: null, Fill);

    public IClientAuthenticator HonestLogin() => Login(Admin, KeyOf(Admin));

    public Attempt Connect(string monitor, IClientAuthenticator authenticator)
    {
        var attempt = new Attempt(_reading);
        attempt.Connection = _endpoint.Connect(
            new EntityAddressVector([new EntityAddress(EntityAddressType.Msgr2, 0, _cluster.Monitors.AddressOf(monitor))]),
            new ConnectOptions(EntityType.Monitor, PeerPolicy.Lossy, () => authenticator, attempt));
        return attempt;
    }

    /// <summary>Opens a connection that must be accepted.</summary>
    public async Task<Attempt> EnterAsync(string monitor)
    {
        var attempt = Connect(monitor, HonestLogin());
        Assert.Null(await attempt.OutcomeAsync());
        return attempt;
    }

    /// <summary>Bytes that are no frames, into every connection that is open.</summary>
    public Task WriteAsync(byte[] bytes) => _transport.WriteAsync(bytes, TestContext.Current.CancellationToken);

    public static void Fill(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);

    public async ValueTask DisposeAsync()
    {
        await _endpoint.DisposeAsync();
        _transport.Dispose();
    }
}
