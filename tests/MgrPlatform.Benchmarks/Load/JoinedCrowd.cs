using System.Diagnostics;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Benchmarks.Load;

/// <summary>The OSDs of a <see cref="Crowd"/> as members of a real cluster without cephx, so that ceph-mgr takes their reports.</summary>
internal sealed class JoinedCrowd(int count) : IAsyncDisposable
{
    public const int PerHost = 20;

    /// <summary>Ceph's mgr_stats_period.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private readonly CrowdReports _reports = new(count);

    // One each: Ceph takes an OSD's number from its connection.
    private readonly MessengerEndpoint[] _endpoints = [.. Enumerable.Range(0, count).Select(static osd => new MessengerEndpoint(
        new LocalEntity(EntityType.Osd, EntityAddressVector.Empty, MessengerEndpoint.NewNonce(), osd),
        MessengerOptions.Default with { Tick = WaitTimeout, HandshakeTimeout = WaitTimeout, KeepaliveTimeout = TimeSpan.FromHours(1) },
        new SocketTransport(),
        TimeProvider.System,
        NullLogger<MessengerEndpoint>.Instance))];

    /// <param name="untilUp">Waits until so many are up.</param>
    public async Task BootAsync(EntityAddressVector monitor, Guid fsid, Func<int, Task> untilUp)
    {
        foreach (var batch in Enumerable.Range(0, count).Chunk(500))
        {
            List<CrowdMember> members = [.. batch.Select(osd => Connect(osd, EntityType.Monitor, monitor, Boot(osd), static () => { }))];
            await untilUp(batch[^1] + 1);
            members.ForEach(static member => member.Connection.Close("it is up"));
        }

        MOSDBoot Boot(int osd) => new()
        {
            // With an epoch from the future it is sent no maps.
            Superblock = new OsdSuperblock { ClusterFsid = fsid, OsdFsid = Guid.NewGuid(), WhoAmI = osd, CurrentEpoch = 1_000_000 },
            ClusterAddresses = monitor,
            Features = Features.Default,
            Metadata = new Dictionary<string, string>
            {
                ["hostname"] = $"host{osd / PerHost}", ["ceph_version"] = "ceph version 16.2.15", ["osd_objectstore"] = "bluestore",
                ["bluestore_bdev_dev_node"] = $"/dev/dm-{osd % PerHost}",
            },
        };
    }

    /// <summary>Each opens a session, and reports once a period until this is cancelled.</summary>
    public async Task ReportAsync(EntityAddressVector manager, CancellationToken cancellationToken)
    {
        var daemons = new CrowdMember[count];
        var some = new ParallelOptions { MaxDegreeOfParallelism = 50, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, count, some, async (osd, token) =>
        {
            var replied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var open = new MMgrOpen($"{osd}", "", false, null, null, null, null);
            daemons[osd] = Connect(osd, EntityType.Manager, manager, open, () => replied.TrySetResult());
            await replied.Task.WaitAsync(WaitTimeout, token);
        });

        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        var start = Stopwatch.GetTimestamp();
        for (var sent = 0; await timer.WaitForNextTickAsync(CancellationToken.None) && !cancellationToken.IsCancellationRequested;)
        {
            for (var due = Stopwatch.GetElapsedTime(start) / Period * count; sent < due; sent++)
            {
                _reports.Send(daemons[sent % count], sent % count, sent / count, isFirst: sent < count);
            }
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_endpoints.Select(static endpoint => endpoint.DisposeAsync().AsTask()));

    private CrowdMember Connect(int osd, EntityType type, EntityAddressVector address, Message first, Action onReply)
    {
        var member = new CrowdMember(first, onReply, static () => { });
        var login = new NoneClientAuthenticator(new EntityName(EntityType.Osd, $"{osd}"), 0, type == EntityType.Monitor);
        member.Connection = _endpoints[osd].Connect(
            address, new ConnectOptions(type, PeerPolicy.Lossy, () => login, member) { Modes = [ConnectionMode.Crc] });
        return member;
    }
}
