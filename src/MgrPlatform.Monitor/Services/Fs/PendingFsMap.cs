using System.Globalization;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// Builds the next epoch of the FS map, including its standbys and rank assignments. Each file system that changes is stamped with
/// that epoch. This class does no I/O.
/// </summary>
internal sealed class PendingFsMap(FsMap current, Func<UTime> clock)
{
    private const int Standby = -1;

    private readonly int[] _unsettled =
        [.. current.Filesystems.Where(static each => !StandbyChoice.IsSettled(each.MdsMap)).Select(static each => each.Id)];

    /// <summary>The map with the changes so far. It already has the next epoch.</summary>
    public FsMap Map { get; private set; } = current with { Epoch = current.Epoch + 1 };

    /// <summary>Whether any change has been made.</summary>
    public bool IsChanged { get; private set; }

    public uint Epoch => Map.Epoch;

    /// <summary>Whether a rank of the file system was starting, stopping or recovering before this epoch's changes.</summary>
    public bool BeganUnsettled(int id) => _unsettled.Contains(id);

    public Filesystem? Find(string name) => Map.Filesystems.FirstOrDefault(filesystem => filesystem.MdsMap.FsName == name);

    public Filesystem? Find(int id) => Map.Filesystems.FirstOrDefault(filesystem => filesystem.Id == id);

    /// <summary>Finds an MDS among the standbys and all file systems. Returns null if it is unknown.</summary>
    public MdsInfo? FindMds(ulong gid) => Find(Map, gid);

    public static MdsInfo? Find(FsMap map, ulong gid)
    {
        if (map.Standbys.TryGetValue(gid, out var standby))
        {
            return standby;
        }

        foreach (var filesystem in map.Filesystems)
        {
            if (filesystem.MdsMap.Daemons.TryGetValue(gid, out var info))
            {
                return info;
            }
        }

        return null;
    }

    public static IEnumerable<MdsInfo> All(FsMap map) =>
        map.Standbys.Values.Concat(map.Filesystems.SelectMany(static filesystem => filesystem.MdsMap.Daemons.Values));

    /// <summary>Finds an MDS by its role, global ID or name.</summary>
    public static MdsInfo? Resolve(FsMap map, string who) =>
        ParseRole(map, who) is var (filesystem, rank) && filesystem.MdsMap.Up.TryGetValue(rank, out var gid)
            ? filesystem.MdsMap.Daemons[gid]
            : All(map).FirstOrDefault(info => info.Name == who || info.Gid.ToString(CultureInfo.InvariantCulture) == who);

    /// <summary>Parses RANK or FS:RANK, where FS is a file system's name or ID. Returns null if the role is invalid.</summary>
    public static (Filesystem Filesystem, int Rank)? ParseRole(FsMap map, string role)
    {
        var colon = role.IndexOf(':', StringComparison.Ordinal);
        var filesystem = FsSubscriptions.FindNamed(map, colon < 0 ? "" : role[..colon]);
        var hasRank = int.TryParse(role[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var rank);
        return filesystem is not null && hasRank && colon != 0 ? (filesystem, rank) : null;
    }

    public void Change(Func<FsMap, FsMap> change)
    {
        Map = change(Map);
        IsChanged = true;
    }

    public void ChangeFilesystem(int id, Func<MdsMap, MdsMap> change) => Change(map => map with
    {
        Filesystems =
        [
            .. map.Filesystems.Select(filesystem => filesystem.Id == id
                ? filesystem with { MdsMap = change(filesystem.MdsMap) with { Epoch = Epoch, Modified = clock() } }
                : filesystem),
        ],
    });

    /// <summary>Updates the <see cref="DerivedMdsFields"/> of every file system.</summary>
    /// <returns>Whether any were out of date.</returns>
    public bool UpdateDerivedFields(Release release)
    {
        var changed = false;
        foreach (var filesystem in Map.Filesystems)
        {
            var updated = DerivedMdsFields.Update(filesystem.MdsMap, release);
            if (!ReferenceEquals(updated, filesystem.MdsMap))
            {
                ChangeFilesystem(filesystem.Id, _ => updated);
                changed = true;
            }
        }

        return changed;
    }

    /// <summary>Returns the map to commit, with its derived fields and the time of this epoch.</summary>
    public FsMap Complete(Release release)
    {
        UpdateDerivedFields(release);
        if (release >= ReleaseTraits.FileSystemBirthTime || Map.StructVersion >= FsMap.TentacleVersion)
        {
            Map = Map with { StructVersion = FsMap.TentacleVersion, BirthTime = clock() };
        }

        return Map;
    }

    /// <summary>Adds a newly started MDS as a standby.</summary>
    public void AddStandby(MdsInfo info) => Change(map => map with
    {
        Standbys = With(map.Standbys, info.Gid, info),
        StandbyEpochs = With(map.StandbyEpochs, info.Gid, Epoch),
        MdsRoles = With(map.MdsRoles, info.Gid, Standby),
    });

    /// <summary>Changes an MDS's entry, whether it is a standby or in a file system.</summary>
    public void ChangeMds(ulong gid, Func<MdsInfo, MdsInfo> change)
    {
        if (Map.Standbys.TryGetValue(gid, out var standby))
        {
            Change(map => map with
            {
                Standbys = With(map.Standbys, gid, change(standby)),
                StandbyEpochs = With(map.StandbyEpochs, gid, Epoch),
            });
            return;
        }

        if (Map.MdsRoles.TryGetValue(gid, out var fs))
        {
            ChangeFilesystem(fs, map => map with { Daemons = With(map.Daemons, gid, change(map.Daemons[gid])) });
        }
    }

    /// <summary>
    /// Assigns a rank to a standby or a standby-replay daemon. The daemon starts a stopped rank, replays an existing one, or
    /// creates a new one.
    /// </summary>
    public void Promote(ulong gid, int fs, int rank)
    {
        var info = FindMds(gid)!;
        Change(map => map with
        {
            Standbys = Without(map.Standbys, gid),
            StandbyEpochs = Without(map.StandbyEpochs, gid),
            MdsRoles = With(map.MdsRoles, gid, fs),
        });
        ChangeFilesystem(fs, map =>
        {
            var ranked = info with { Rank = rank, State = InitialState(map, rank), Incarnation = (int)Epoch };
            return map with
            {
                // Features are only ever added, because an older MDS cannot read what a newer one has written.
                Compat = MdsCompat.Merge(map.Compat, MdsCompat.Known(info.Compat)),
                Daemons = With(map.Daemons, gid, ranked),
                In = [.. map.In.Append(rank).Distinct().Order()],
                Incarnations = With(map.Incarnations, rank, (int)Epoch),
                Up = With(map.Up, rank, gid),
                Failed = [.. map.Failed.Where(failed => failed != rank)],
                Stopped = [.. map.Stopped.Where(stopped => stopped != rank)],
            };
        });
    }

    /// <summary>
    /// Makes a standby the standby-replay daemon of a rank. It follows the rank's journal, so that it can take over quickly.
    /// </summary>
    public void Follow(ulong gid, int fs, int rank)
    {
        var info = Map.Standbys[gid] with { Rank = rank, State = MdsState.StandbyReplay };
        Change(map => map with
        {
            Standbys = Without(map.Standbys, gid),
            StandbyEpochs = Without(map.StandbyEpochs, gid),
            MdsRoles = With(map.MdsRoles, gid, fs),
        });
        ChangeFilesystem(fs, map => map with { Daemons = With(map.Daemons, gid, info) });
    }

    /// <summary>
    /// Removes an MDS. Its rank becomes failed, except that a creating rank is removed, and a starting rank becomes stopped again.
    /// </summary>
    /// <param name="osdEpoch">The OSD map epoch that blocklists the MDS; 0 if it held no rank and so could not write.</param>
    public void Fail(ulong gid, uint osdEpoch)
    {
        if (Map.Standbys.ContainsKey(gid))
        {
            Change(map => map with
            {
                Standbys = Without(map.Standbys, gid),
                StandbyEpochs = Without(map.StandbyEpochs, gid),
                MdsRoles = Without(map.MdsRoles, gid),
            });
            return;
        }

        if (!Map.MdsRoles.TryGetValue(gid, out var fs) || Find(fs) is not { } filesystem)
        {
            return;
        }

        var info = filesystem.MdsMap.Daemons[gid];
        Change(map => map with { MdsRoles = Without(map.MdsRoles, gid) });
        if (info.State == MdsState.StandbyReplay)
        {
            // A follower does not hold the rank, so the rank is unaffected.
            ChangeFilesystem(fs, map => map with { Daemons = Without(map.Daemons, gid) });
            return;
        }

        ChangeFilesystem(fs, map => Removed(map, info) with
        {
            LastFailure = Epoch,
            LastFailureOsdEpoch = osdEpoch > 0 ? osdEpoch : map.LastFailureOsdEpoch,
            In = info.State == MdsState.Creating ? [.. map.In.Where(rank => rank != info.Rank)] : map.In,
            Failed = info.State is MdsState.Creating or MdsState.Starting
                ? map.Failed
                : [.. map.Failed.Append(info.Rank).Distinct().Order()],
            Stopped = info.State == MdsState.Starting ? [.. map.Stopped.Append(info.Rank).Distinct().Order()] : map.Stopped,
        });
        ReleaseUnstartedRanks(fs);
    }

    /// <summary>
    /// Lets the ranks whose MDS failed in <c>up:starting</c> be assigned again. The highest rank leaves the file system. A lower one
    /// becomes failed, because ranks must have no gaps. Both stay stopped, so that the next MDS does not look for a journal.
    /// </summary>
    public void ReleaseUnstartedRanks(int fs)
    {
        var before = Find(fs)!.MdsMap;
        var assignable = before.Up.Keys.Concat(before.Failed).Concat(before.Damaged);
        foreach (var rank in before.In.Intersect(before.Stopped).Except(assignable).OrderDescending())
        {
            ChangeFilesystem(fs, map => rank == map.In.Max()
                ? map with { In = [.. map.In.Where(each => each != rank)] }
                : map with { Failed = [.. map.Failed.Append(rank).Order()] });
        }
    }

    /// <summary>Records that an MDS has stopped its rank cleanly. The rank's standby-replay daemon is removed, so it restarts.</summary>
    public void Stop(ulong gid)
    {
        if (!Map.MdsRoles.TryGetValue(gid, out var fs) || Find(fs) is not { } filesystem)
        {
            return;
        }

        var info = filesystem.MdsMap.Daemons[gid];
        FailFollowers(filesystem, info.Rank);
        Change(map => map with { MdsRoles = Without(map.MdsRoles, gid) });
        ChangeFilesystem(fs, map => Removed(map, info) with
        {
            In = [.. map.In.Where(rank => rank != info.Rank)],
            Stopped = [.. map.Stopped.Append(info.Rank).Distinct().Order()],
        });
    }

    /// <summary>
    /// Marks a rank as damaged. It stays unassigned until an operator runs <c>mds repaired</c>. Its MDS and its standby-replay
    /// daemon are removed, so they restart.
    /// </summary>
    public void Damage(int fs, int rank, uint osdEpoch)
    {
        if (Find(fs) is not { } filesystem)
        {
            return;
        }

        FailFollowers(filesystem, rank);
        if (filesystem.MdsMap.Up.TryGetValue(rank, out var holder))
        {
            Fail(holder, osdEpoch);
        }

        ChangeFilesystem(fs, map => map with
        {
            Failed = [.. map.Failed.Where(failed => failed != rank)],
            Damaged = [.. map.Damaged.Append(rank).Distinct().Order()],
        });
    }

    /// <summary>Creates a file system. If there is no default file system, it becomes the default for clients that name none.</summary>
    public Filesystem Create(string name, long metadataPool, long dataPool, FsMapOptions options, int? wantedId)
    {
        var id = wantedId ?? (int)Map.NextFilesystemId;
        var now = clock();
        var filesystem = new Filesystem(
            id,
            new MdsMap
            {
                Epoch = Epoch,
                FsName = name,
                Flags = MdsMapFlags.AllowSnaps | MdsMapFlags.AllowMultimdsSnaps,
                MaxMds = 1,
                MaxFileSize = options.MaxFileSize,
                SessionTimeout = 60,
                SessionAutoclose = 300,
                MetadataPool = metadataPool,
                DataPools = [dataPool],
                Compat = MdsCompat.NewFilesystem,
                Created = now,
                Modified = now,
                Enabled = true,
                StandbyCountWanted = -1,
            },
            MirrorInfo.None);
        Change(map => map with
        {
            Filesystems = [.. map.Filesystems.Append(filesystem).OrderBy(static each => each.Id)],
            NextFilesystemId = Math.Max(map.NextFilesystemId, (ulong)id + 1),
            DefaultFilesystem = map.DefaultFilesystem == Standby ? id : map.DefaultFilesystem,
        });
        return filesystem;
    }

    public void Remove(int id) => Change(map => map with
    {
        Filesystems = [.. map.Filesystems.Where(filesystem => filesystem.Id != id)],
        DefaultFilesystem = map.DefaultFilesystem == id ? Standby : map.DefaultFilesystem,
    });

    private void FailFollowers(Filesystem filesystem, int rank)
    {
        foreach (var follower in filesystem.MdsMap.Daemons.Values.Where(info =>
            info.Rank == rank && info.State == MdsState.StandbyReplay).ToList())
        {
            Fail(follower.Gid, 0);
        }
    }

    private static MdsState InitialState(MdsMap map, int rank)
    {
        if (map.Stopped.Contains(rank))
        {
            return MdsState.Starting;
        }

        return map.In.Contains(rank) ? MdsState.Replay : MdsState.Creating;
    }

    private static MdsMap Removed(MdsMap map, MdsInfo info) => map with
    {
        Daemons = Without(map.Daemons, info.Gid),
        Up = Without(map.Up, info.Rank),
    };

    private static SortedDictionary<TKey, TValue> With<TKey, TValue>(IReadOnlyDictionary<TKey, TValue> map, TKey key, TValue value)
        where TKey : notnull =>
        new(map.ToDictionary()) { [key] = value };

    private static SortedDictionary<TKey, TValue> Without<TKey, TValue>(IReadOnlyDictionary<TKey, TValue> map, TKey key)
        where TKey : notnull
    {
        var copy = new SortedDictionary<TKey, TValue>(map.ToDictionary());
        copy.Remove(key);
        return copy;
    }
}
