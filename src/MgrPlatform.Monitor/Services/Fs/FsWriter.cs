using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// Everything that the commands, beacons and timers that change the FS map may use. It offers no committed map, because a decision
/// that is based on one would ignore the earlier changes of the same proposal.
/// </summary>
internal sealed class FsWriter(MonitorContext monitor)
{
    private PendingFsMap? _pending;

    public bool HasBegun => _pending is not null;

    /// <summary>The next version. It may be changed only while the service is writeable.</summary>
    public PendingFsMap Pending => _pending ?? throw new InvalidOperationException("only the leader has a pending FS map");

    /// <summary>The daemons' metadata in the next version, by global ID.</summary>
    public SortedDictionary<ulong, OrderedDictionary<string, string>> Metadata { get; private set; } = [];

    /// <summary>Whether a blocklist entry or a pool's tag can be committed together with the FS map now.</summary>
    public bool CanChangeOsdMap => Osds.IsWriteable;

    public PendingOsdMap PendingOsdMap => Osds.Pending;

    public FsMapOptions Options => monitor.Options.Filesystems;

    public Release Release => monitor.Version.Release;

    public UTime Now => monitor.Now;

    private OsdMapService Osds => monitor.Service<OsdMapService>();

    public void Begin(PendingFsMap pending, SortedDictionary<ulong, OrderedDictionary<string, string>> metadata)
    {
        _pending = pending;
        Metadata = metadata;
    }

    public void Log(string text) => monitor.Log(LogLevel.Information, text);

    public void Warn(string text) => monitor.Log(LogLevel.Warning, text);

    /// <summary>Makes the pending OSD map part of the FS map's proposal.</summary>
    public void ProposeOsdMap() => Osds.Propose(immediately: true);

    public PoolContents ContentsOf(long pool) => Osds.ContentsOf(pool);

    /// <summary>Removes an MDS from the map. If it holds a rank, it may still be writing, so it is blocklisted too.</summary>
    public void Fail(ulong gid)
    {
        if (Pending.FindMds(gid) is not { } info)
        {
            return;
        }

        var mayWrite = info.Rank >= 0 && info.State != MdsState.StandbyReplay;
        Pending.Fail(gid, mayWrite ? Blocklist(info) : 0);
    }

    // Regardless of which daemon found the damage, the rank's holder is the one that may still write.
    public void Damage(int fs, int rank)
    {
        var holder = Pending.Find(fs)!.MdsMap.Up.TryGetValue(rank, out var gid) ? Pending.FindMds(gid) : null;
        Pending.Damage(fs, rank, holder is null ? 0 : Blocklist(holder));
    }

    private uint Blocklist(MdsInfo info) =>
        Osds.Blocklist([info.Addresses], UTime.From(Now.ToDateTimeOffset() + Options.BlocklistTime));
}
