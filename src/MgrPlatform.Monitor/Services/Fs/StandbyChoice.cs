using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>Decides which standbys get a rank or become standby-replay daemons, and which ranks stop. This class does no I/O.</summary>
internal static class StandbyChoice
{
    private const ulong Frozen = 1;

    /// <summary>
    /// Fills failed ranks, moves each file system toward its <c>max_mds</c>, and then assigns the remaining standbys to
    /// standby-replay where that is enabled. Returns true if anything changed.
    /// </summary>
    public static bool Apply(PendingFsMap map)
    {
        var any = false;
        var all = map.Map.Filesystems.Select(static filesystem => filesystem.Id).ToList();
        foreach (var id in all)
        {
            any |= FillFailed(map, id);
            any |= Resize(map, id);
        }

        foreach (var id in all)
        {
            any |= Follow(map, id);
        }

        return any;
    }

    /// <summary>Returns the best standby for a file system, or null if none is eligible.</summary>
    public static MdsInfo? Find(FsMap map, int fs)
    {
        if (map.Filesystems.FirstOrDefault(filesystem => filesystem.Id == fs)?.MdsMap is not { } mds)
        {
            return null;
        }

        var isForAll = !mds.Flags.HasFlag(MdsMapFlags.RefuseStandbyForAnotherFs);
        return map.Standbys.Values
            .Where(info => info.State == MdsState.Standby && IsAvailable(info) && CanServe(mds, info)
                && (isForAll || info.JoinFilesystem < 0 || info.JoinFilesystem == fs))
            .OrderBy(info => AffinityOrder(info, fs))
            .ThenBy(static info => info.Gid)
            .FirstOrDefault();
    }

    /// <summary>
    /// Returns the MDS that should take over a rank. Its standby-replay daemon is preferred, because it has already read the
    /// journal. If that daemon is laggy or frozen, there is no replacement.
    /// </summary>
    public static MdsInfo? FindReplacement(FsMap map, int fs, int rank)
    {
        var follower = map.Filesystems.FirstOrDefault(filesystem => filesystem.Id == fs)?.MdsMap.Daemons.Values
            .FirstOrDefault(info => info.Rank == rank && info.State == MdsState.StandbyReplay);
        if (follower is null)
        {
            return Find(map, fs);
        }

        return IsAvailable(follower) ? follower : null;
    }

    /// <summary>A standby-replay daemon counts as a standby only for its own file system.</summary>
    public static int CountStandbys(FsMap map, MdsMap filesystem) =>
        map.Standbys.Count + filesystem.Daemons.Values.Count(static info => info.State == MdsState.StandbyReplay);

    /// <summary>Whether any rank is failed, damaged or recovering.</summary>
    public static bool IsDegraded(MdsMap map) =>
        map.Failed.Count > 0 || map.Damaged.Count > 0 || map.Daemons.Values.Any(static info => IsRecovering(info.State));

    // A standby that asks for this file system comes first, then one that asks for none, and last one that asks for another.
    public static int AffinityOrder(MdsInfo info, int fs) => info.JoinFilesystem switch
    {
        var wanted when wanted == fs => 0,
        < 0 => 1,
        _ => 2,
    };

    private static bool IsRecovering(MdsState state) => state is >= MdsState.Replay and <= MdsState.ClientReplay;

    public static bool IsFrozen(MdsInfo info) => (info.Flags & Frozen) != 0;

    public static bool IsAvailable(MdsInfo info) => info.LaggySince.IsZero && !IsFrozen(info);

    // An MDS that lacks a feature of the file system would damage it. An MDS with extra features would add them and lock out the
    // other daemons, so it may join only if the file system can be upgraded.
    private static bool CanServe(MdsMap map, MdsInfo info) =>
        MdsCompat.CanWrite(info.Compat, map.Compat) && (IsUpgradeable(map) || MdsCompat.CanWrite(map.Compat, info.Compat));

    private static bool IsUpgradeable(MdsMap map) => map.Flags.HasFlag(MdsMapFlags.AllowStandbyReplay)
        ? map.In.Count == 0
        : map.In.Count <= 1 || map.Up.Count == 0;

    private static bool FillFailed(PendingFsMap map, int id)
    {
        var any = false;
        foreach (var rank in map.Find(id)!.MdsMap.Failed.ToList())
        {
            if (IsJoinable(map, id) && FindReplacement(map.Map, id, rank) is { } standby)
            {
                map.Promote(standby.Gid, id, rank);
                any = true;
            }
        }

        return any;
    }

    private static bool Resize(PendingFsMap map, int id)
    {
        var mds = map.Find(id)!.MdsMap;

        // The daemons must see a map in which all ranks are active before a rank is added or stopped.
        if (!IsSettled(mds) || map.BeganUnsettled(id))
        {
            return false;
        }

        if (mds.In.Count < mds.MaxMds && IsJoinable(map, id) && Find(map.Map, id) is { } standby)
        {
            var rank = 0;
            while (mds.In.Contains(rank))
            {
                rank++;
            }

            map.Promote(standby.Gid, id, rank);
            return true;
        }

        // Stop the highest rank first, and only once it is active.
        if (mds.In.Count <= mds.MaxMds || !mds.Up.TryGetValue(mds.In.Max(), out var gid) || mds.Daemons[gid].State != MdsState.Active)
        {
            return false;
        }

        map.ChangeMds(gid, static info => info with { State = MdsState.Stopping });
        return true;
    }

    private static bool Follow(PendingFsMap map, int id)
    {
        var any = false;
        while (map.Find(id)!.MdsMap is var mds && mds.Flags.HasFlag(MdsMapFlags.AllowStandbyReplay) && IsJoinable(map, id) && IsSettled(mds)
            && FindRankToFollow(mds) is { } rank && Find(map.Map, id) is { } standby)
        {
            map.Follow(standby.Gid, id, rank);
            any = true;
        }

        return any;
    }

    private static int? FindRankToFollow(MdsMap map)
    {
        foreach (var rank in map.Up.Keys)
        {
            if (!map.Daemons.Values.Any(info => info.Rank == rank && info.State == MdsState.StandbyReplay))
            {
                return rank;
            }
        }

        return null;
    }

    public static bool IsJoinable(PendingFsMap map, int id) => !map.Find(id)!.MdsMap.Flags.HasFlag(MdsMapFlags.NotJoinable);

    // While a rank is starting, stopping or recovering, its journal may move. No follower is assigned then, and no other rank is
    // started or stopped.
    public static bool IsSettled(MdsMap map) => !IsDegraded(map)
        && !map.Daemons.Values.Any(static info => info.State is MdsState.Creating or MdsState.Starting or MdsState.Stopping);
}
