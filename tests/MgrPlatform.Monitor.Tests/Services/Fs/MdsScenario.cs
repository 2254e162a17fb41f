using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

/// <summary>A monitor that leads alone, and metadata servers that say what a test lets them say.</summary>
public abstract class MdsScenario
{
    private ulong _sequence;

    private protected LoneLeader Leader { get; } = new(static context =>
        [new OsdMapService(context), new FsMapService(context)]);

    /// <summary>What the servers are configured to serve rather than others.</summary>
    protected string JoinFilesystem { get; set; } = "";

    /// <summary>The last epoch that the daemons have received; null for the newest.</summary>
    protected uint? SeenEpoch { get; set; }

    /// <summary>By global id.</summary>
    private protected SortedDictionary<ulong, MonitorSession> Sessions { get; } = [];

    protected FsMap Map => Leader.Service<FsMapService>().Map;

    /// <summary>The first file system.</summary>
    protected MdsMap Fs => Map.Filesystems[0].MdsMap;

    protected string MakeFilesystem(string name = "cephfs", string metadata = "meta", string data = "data")
    {
        Leader.Command("osd pool create", ("pool", metadata), ("pg_num", 8));
        Leader.Command("osd pool create", ("pool", data), ("pg_num", 8));
        return Leader.Command("fs new", ("fs_name", name), ("metadata", metadata), ("data", data)).Status;
    }

    /// <summary>Time passes, and the servers that are named go on with their beacons.</summary>
    protected void Pass(int seconds, params ulong[] alive)
    {
        for (var second = 0; second < seconds; second++)
        {
            Leader.Pass(TimeSpan.FromSeconds(1));
            foreach (var gid in alive)
            {
                Beacon(gid, PendingFsMap.Find(Map, gid)!.State);
            }
        }
    }

    protected void Set(string variable, string value) =>
        Assert.Equal(0, Leader.Command("fs set", ("fs_name", "cephfs"), ("var", variable), ("val", value)).Code);

    /// <summary>Stores the next epoch as another release or a conversion would have left it.</summary>
    private protected void Rewrite(Action<PendingFsMap> change)
    {
        var service = Leader.Service<FsMapService>();
        var next = new PendingFsMap(Map, () => Leader.Context.Now);
        change(next);
        Leader.Store.Apply(new MonitorTransaction()
            .Put(service.Name, next.Epoch, WireWriter.Encode(next.Map))
            .Put(service.Name, "last_committed", next.Epoch));
        service.Refresh();
        service.BeginLeading();
    }

    private protected IReadOnlyList<Message> Boot(ulong gid, string name, int port = 6800, CompatSet? compat = null)
    {
        Sessions[gid] = Leader.Connect($"mds.{name}", $"v2:127.0.0.1:{port}/{gid}", gid);
        return Beacon(gid, MdsState.Boot, compat);
    }

    private protected IReadOnlyList<Message> Beacon(
        ulong gid, MdsState state, CompatSet? compat = null, params MdsHealthMetric[] complaints)
    {
        var session = Sessions[gid];
        return Leader.Send(session, new MMDSBeacon
        {
            PaxosVersion = SeenEpoch ?? Map.Epoch,
            Fsid = LoneLeader.Fsid,
            GlobalId = gid,
            Name = session.Name.Id,
            State = state,
            Sequence = ++_sequence,
            Compat = compat ?? MdsCompat.Default,
            Health = complaints,
            Features = (ulong)Features.Default,
            FsName = JoinFilesystem,
        });
    }
}
