using System.Net;
using System.Net.Sockets;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Connections;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Primitives;
using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Messenger.Listening;

/// <summary>The accept loop of one listening address.</summary>
internal sealed partial class Acceptor(
    LinkContext context, IConnectionListener listener, AcceptOptions options, HalfOpenConnections halfOpen, Func<LocalEntity> self)
{
    private static readonly TimeSpan DelayAfterFailure = TimeSpan.FromSeconds(0.1);

    private readonly BurstLimit _crowdedOut = new(context.Time);
    private readonly BurstLimit _failed = new(context.Time);

    public EndPoint EndPoint => listener.EndPoint;

    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                if (await listener.AcceptAsync(stopping) is not { } accepted)
                {
                    return;
                }

                Take(accepted);
                // With a backlog, AcceptAsync completes synchronously. Yield so that this loop cannot monopolize a thread that
                // serves other sockets.
                await Task.Yield();
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (Exception error) when (error is SocketException or IOException)
            {
                // The process has most likely run out of file descriptors. Pause so that existing connections can close.
                if (_failed.ShouldReport(out var count))
                {
                    Log.AcceptFailed(context.Logger, EndPoint, count, error);
                }

                await Task.Delay(DelayAfterFailure, context.Time, CancellationToken.None);
            }
        }
    }

    public async Task StopAsync()
    {
        await listener.UnbindAsync();
        await listener.DisposeAsync();
    }

    private void Take(ConnectionContext accepted)
    {
        var remote = accepted.RemoteEndPoint as IPEndPoint ?? new IPEndPoint(IPAddress.None, 0);
        var address = remote.Address.IsIPv4MappedToIPv6 ? remote.Address.MapToIPv4() : remote.Address;
        if (NewAuthenticator() is not { } authenticator)
        {
            context.Tasks.Run(() => accepted.DisposeAsync().AsTask());
            return;
        }

        var seen = new EntityAddress(EntityAddressType.Msgr2, 0, new IPEndPoint(address, remote.Port));

        // With public_bind_addr, the advertised address has another IP address than the listener, but the same v1 port.
        var advertised = self().Addresses.Addresses;
        var ours = advertised.FirstOrDefault(known => EndPoint.Equals(known.EndPoint))
            ?? advertised.FirstOrDefault(known => known.EndPoint?.Port == (EndPoint as IPEndPoint)?.Port);
        IServerMachine machine = ours is { Type: EntityAddressType.Legacy }
            ? new LegacyServerMachine(self(), ours, seen, authenticator)
            : new ServerMachine(self(), seen, authenticator, options.PolicyFor, context.Sequence);
        var link = new Link(context, accepted, machine, owner: null)
        {
            BecameReady = halfOpen.Remove,
            NewConnection = (session, peer) => new PeerConnection(context, session, peer, options.Handler),
        };
        if (halfOpen.Add(link, address) && _crowdedOut.ShouldReport(out var count))
        {
            Log.CrowdedOut(context.Logger, EndPoint, count);
        }

        context.Tasks.Run(() => ServeAsync(link));
    }

    private IServerAuthenticator? NewAuthenticator()
    {
        try
        {
            return options.Authenticator();
        }
        catch (Exception error)
        {
            // An exception from the owner's callback must not end the accept loop.
            Log.NoAuthenticator(context.Logger, EndPoint, error);
            return null;
        }
    }

    private async Task ServeAsync(Link link)
    {
        await link.RunAsync();
        halfOpen.Remove(link);
        if (link.Owner is { } connection)
        {
            await connection.LinkEndedAsync(link);
        }
    }
}
