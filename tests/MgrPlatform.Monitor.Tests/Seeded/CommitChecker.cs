using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;
using static MgrPlatform.Monitor.Tests.Seeded.ViolationException;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>Reads the maps from the leader's store after every commit, and checks their invariants.</summary>
internal sealed class CommitChecker
{
    private const string LastCommitted = "last_committed";

    private readonly SeededCluster _cluster;
    private ulong _version;

    public CommitChecker(SeededCluster cluster)
    {
        _cluster = cluster;
        cluster.RunUntilFullQuorum();
        var store = cluster.Leader!.Store;
        cluster.RunUntil(() => store.GetNumber("osdmap", LastCommitted) > 0, "the first maps");
        Map = store.Load<OsdMap>("osdmap", $"full_{store.GetNumber("osdmap", LastCommitted)}");
        cluster.AfterLeaderStep = Check;
        Check(store);
    }

    public OsdMap Map { get; private set; }

    public FsMap Filesystems { get; private set; } = new();

    public MgrMap Managers { get; private set; } = new();

    public ulong OldestOsdMap { get; private set; }

    /// <summary>A further check to run after every commit.</summary>
    public Action? AfterCommit { get; set; }

    /// <summary>Checks that no monitor has exited, and that all have the same data once they have the same version.</summary>
    public void CheckAgreement()
    {
        Require(_cluster.Errors.Count == 0, string.Join("; ", _cluster.Errors));
        var stores = _cluster.Monitors.ConvertAll(static monitor => monitor.Store);
        _cluster.RunUntil(() => stores.TrueForAll(store => store.GetNumber("paxos", LastCommitted) == _version), "the peons to catch up");
        foreach (var prefix in MonitorServices.SyncPrefixes)
        {
            var expected = stores[0].Read(prefix).ToList();
            var agree = stores.Skip(1).All(store => store.Read(prefix).Count() == expected.Count
                && expected.TrueForAll(entry => entry.Value.AsSpan().SequenceEqual(store.Get(prefix, entry.Key))));
            Require(agree, $"the monitors have different data under '{prefix}'");
        }
    }

    private void Check(IMonitorStore store)
    {
        var version = store.GetNumber("paxos", LastCommitted);
        if (version <= _version)
        {
            return;
        }

        _version = version;
        OldestOsdMap = store.GetNumber("osdmap", "first_committed");
        while (Map.Epoch < store.GetNumber("osdmap", LastCommitted))
        {
            var next = store.Load<OsdMap>("osdmap", $"full_{Map.Epoch + 1}");
            CephOrder.Check(Map, store.Load<OsdMapIncremental>("osdmap", $"{next.Epoch}"), next);
            MapInvariants.Check(Map, next);
            Map = next;
        }

        var filesystems = Newest(store, "mdsmap", Filesystems, Filesystems.Epoch);
        MapInvariants.Check(Filesystems, filesystems, Map);
        Filesystems = filesystems;
        var managers = Newest(store, "mgr", Managers, Managers.Epoch);
        MapInvariants.Check(Managers, managers, Map);
        Managers = managers;
        AfterCommit?.Invoke();
    }

    private static T Newest<T>(IMonitorStore store, string service, T known, ulong knownEpoch)
        where T : IWireType<T>
    {
        var epoch = store.GetNumber(service, LastCommitted);
        return epoch == knownEpoch ? known : store.Load<T>(service, $"{epoch}");
    }
}
