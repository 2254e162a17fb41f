using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>A manager or an MDS that sends beacons, and restarts when the monitors have blocklisted it.</summary>
internal sealed class SeededDaemon(SeededCluster cluster, CommitChecker commits, EntityType type, string id)
{
    private SeededSession? _process;
    private ulong _sequence;

    public string Name => $"{new EntityName(type, id)}";

    public bool IsInMap => _process is { GlobalId: var gid }
        && (FindMds(gid) is not null || commits.Managers.ActiveGid == gid || commits.Managers.Standbys.ContainsKey(gid));

    public void Start() => _process ??= new SeededSession(cluster, type, id);

    public void Stop()
    {
        _process?.Break();
        _process = null;
    }

    public void Tick()
    {
        if (_process is not null && MapInvariants.IsBlocklisted(commits.Map, _process.Addresses))
        {
            Stop();
            Start();
        }

        _process?.Send(type == EntityType.Mds ? MdsBeacon(_process.GlobalId) : ManagerBeacon(_process));
    }

    private MdsInfo? FindMds(ulong gid) => MapInvariants.DaemonsOf(commits.Filesystems).FirstOrDefault(mds => mds.Gid == gid);

    private MdsMap FilesystemOf(ulong gid) => commits.Filesystems.Filesystems.First(fs => fs.MdsMap.Daemons.ContainsKey(gid)).MdsMap;

    // The predecessor is assumed to have handed over all directories of a rank that is due to stop.
    private bool IsEmptyRank(ulong gid)
    {
        var map = FilesystemOf(gid);
        return map.In.Count > map.MaxMds && map.Daemons[gid].Rank == map.In.Max();
    }

    private MMDSBeacon MdsBeacon(ulong gid) => new()
    {
        PaxosVersion = commits.Filesystems.Epoch,
        Fsid = TestQuorum.Fsid,
        GlobalId = gid,
        Name = id,
        Sequence = ++_sequence,
        Compat = MdsCompat.Default,
        Features = (ulong)Features.Default,
        State = FindMds(gid)?.State switch
        {
            null => MdsState.Boot,
            MdsState.Replay when FilesystemOf(gid).In.Count > 1 => MdsState.Resolve,
            MdsState.Replay or MdsState.Resolve => MdsState.Reconnect,
            MdsState.Reconnect => MdsState.Rejoin,
            MdsState.Rejoin when IsEmptyRank(gid) => MdsState.Stopped,
            MdsState.Rejoin when gid % 2 == 0 => MdsState.ClientReplay,
            MdsState.Creating or MdsState.Starting or MdsState.Rejoin or MdsState.ClientReplay => MdsState.Active,
            MdsState.Stopping => MdsState.Stopped,
            { } unchanged => unchanged,
        },
    };

    private MMgrBeacon ManagerBeacon(SeededSession process) => new()
    {
        Fsid = TestQuorum.Fsid,
        Name = id,
        Gid = process.GlobalId,
        Available = commits.Managers.ActiveGid == process.GlobalId,
        ServerAddresses = process.Addresses,
        Features = Features.Default,
        ClientAddresses = [process.Addresses],
        ClientNames = ["volumes"],
    };
}
