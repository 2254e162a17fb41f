using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The changes that will form the next epoch of an OSD map. Queries such as <see cref="IsUp"/> return the state of the next epoch, so that
/// the changes within one epoch do not contradict each other. The committed map is private for the same reason.
/// </summary>
internal sealed class PendingOsdMap(OsdMap current)
{
    private const int FullWeight = 0x10000;

    private OsdCounts? _committedCounts;

    public uint Epoch => current.Epoch + 1;

    /// <summary>Where PGs are mapped in the next epoch, without building that epoch.</summary>
    public PendingPlacement Placement => field ??= new PendingPlacement(this, current);

    public UpmapCleanup Upmaps => field ??= new UpmapCleanup(this, current.Client);

    public TemporaryMappings Temporary => field ??= new TemporaryMappings(this, current.Client);

    public PendingBlocklist Blocklist { get; } = new(current.Daemons.Blocklist);

    public PendingBlocklist RangeBlocklist { get; } = new(current.Daemons.RangeBlocklist);

    public PendingGroupFlags BucketFlags { get; } = new(current.Daemons.CrushNodeFlags);

    public PendingGroupFlags ClassFlags { get; } = new(current.Daemons.DeviceClassFlags);

    public SortedDictionary<int, uint> NewState { get; } = [];

    public SortedDictionary<int, uint> NewWeight { get; } = [];

    public SortedDictionary<int, uint> NewPrimaryAffinity { get; } = [];

    public SortedDictionary<int, EntityAddressVector> NewUpClient { get; } = [];

    public SortedDictionary<int, EntityAddressVector> NewUpCluster { get; } = [];

    public SortedDictionary<int, EntityAddressVector> NewHeartbeatBackUp { get; } = [];

    public SortedDictionary<int, EntityAddressVector> NewHeartbeatFrontUp { get; } = [];

    public SortedDictionary<int, uint> NewUpThru { get; } = [];

    public SortedDictionary<int, (uint Begin, uint End)> NewLastCleanInterval { get; } = [];

    public SortedDictionary<int, uint> NewLost { get; } = [];

    public SortedDictionary<int, Guid> NewUuid { get; } = [];

    public SortedDictionary<int, OsdExtraInfo> NewExtraInfo { get; } = [];

    public SortedDictionary<long, PgPool> NewPools { get; } = [];

    public SortedDictionary<long, string> NewPoolNames { get; } = [];

    public SortedSet<long> OldPools { get; } = [];

    public SortedDictionary<PgId, int[]> NewPgTemp { get; } = [];

    public SortedDictionary<PgId, int> NewPrimaryTemp { get; } = [];

    public SortedDictionary<PgId, int[]> NewPgUpmap { get; } = [];

    public SortedSet<PgId> OldPgUpmap { get; } = [];

    public SortedDictionary<PgId, (int From, int To)[]> NewPgUpmapItems { get; } = [];

    public SortedSet<PgId> OldPgUpmapItems { get; } = [];

    public SortedDictionary<PgId, int> NewPgUpmapPrimaries { get; } = [];

    public SortedSet<PgId> OldPgUpmapPrimaries { get; } = [];

    public SortedDictionary<string, OrderedDictionary<string, string>> NewProfiles { get; } = new(Utf8Order.Instance);

    public SortedSet<string> OldProfiles { get; } = new(Utf8Order.Instance);

    /// <summary>Snapshots that OSDs must trim. An OSD aborts if a snapshot is removed a second time.</summary>
    public SortedDictionary<long, SnapInterval[]> NewRemovedSnaps { get; } = [];

    /// <summary>Snapshots that have been trimmed. OSDs and clients abort if one is not in the map's removed snaps queue.</summary>
    public SortedDictionary<long, SnapInterval[]> NewPurgedSnaps { get; } = [];

    /// <summary>Snapshot IDs that removals have consumed. No snapshot will ever have them.</summary>
    public SortedDictionary<long, SnapInterval[]> SpentSnaps { get; } = [];

    public int? NewMaxOsd { get; set; }

    public long? NewPoolMax { get; set; }

    public OsdMapFlags? NewFlags { get; set; }

    public float? NewFullRatio { get; set; }

    public float? NewNearFullRatio { get; set; }

    public float? NewBackfillFullRatio { get; set; }

    public Release? NewRequireMinCompatClient { get; set; }

    public Release? NewRequireOsdRelease { get; set; }

    public CrushMap? NewCrush
    {
        get;
        set
        {
            field = value;

            // The next bucket or class can reuse the ID of a removed one, even in this epoch, and must not inherit its flags.
            BucketFlags.KeepOnly(Crush.ItemNames);
            ClassFlags.KeepOnly(Crush.ClassNames);
        }
    }

    public OsdMapFlags Flags => NewFlags ?? current.Client.Flags;

    public Release OsdRelease => NewRequireOsdRelease ?? current.Daemons.RequireOsdRelease;

    public int MaxOsd => NewMaxOsd ?? current.Client.MaxOsd;

    public CrushMap Crush => NewCrush ?? current.Client.Crush ?? new CrushMap();

    public int CrushVersion => current.Client.CrushVersion + (NewCrush is null ? 0 : 1);

    public long PoolMax => NewPoolMax ?? current.Client.PoolMax;

    public Release RequireMinCompatClient => NewRequireMinCompatClient ?? current.Daemons.RequireMinCompatClient;

    /// <summary>The snapshots that earlier epochs have queued for trimming. Only these can be marked as purged.</summary>
    public IReadOnlyDictionary<long, SnapInterval[]> QueuedSnaps => current.Daemons.RemovedSnapsQueue;

    /// <summary>An OSD's state in the next epoch.</summary>
    public OsdState StateOf(int osd)
    {
        var state = Weighted(current.StateOf(osd), NewWeight.GetValueOrDefault(osd));
        if (NewState.TryGetValue(osd, out var flipped))
        {
            state = state.HasFlag(OsdState.Exists) && ((OsdState)flipped).HasFlag(OsdState.Exists)
                ? OsdState.None
                : state ^ (OsdState)flipped;
        }

        return Boots(osd) ? (state | OsdState.Exists | OsdState.Up) & ~OsdState.Stop : state;
    }

    public bool Exists(int osd) => StateOf(osd).HasFlag(OsdState.Exists);

    public bool IsUp(int osd) => StateOf(osd).HasFlag(OsdState.Exists | OsdState.Up);

    public uint WeightOf(int osd) => NewWeight.TryGetValue(osd, out var weight) ? weight : current.WeightOf(osd);

    public bool IsIn(int osd) => Exists(osd) && WeightOf(osd) > 0;

    /// <summary>Counts the OSDs of the next epoch. After the first call it visits only those that have changed.</summary>
    public OsdCounts CountOsds()
    {
        var (existing, up, inside) = _committedCounts ??= OsdCounts.Of(current);
        foreach (var osd in NewState.Keys.Union(NewWeight.Keys).Union(NewUpClient.Keys))
        {
            existing += Difference(current.Exists(osd), Exists(osd));
            up += Difference(current.IsUp(osd), IsUp(osd));
            inside += Difference(current.IsIn(osd), IsIn(osd));
        }

        return new OsdCounts(existing, up, inside);

        static int Difference(bool before, bool after) => before == after ? 0 : after ? 1 : -1;
    }

    /// <summary>Whether a flag such as <see cref="OsdMapFlags.NoUp"/> is set for the cluster or for this OSD.</summary>
    public bool Forbids(int osd, OsdMapFlags everywhere, OsdState here) => Flags.HasFlag(everywhere)
        || (StateOf(osd) | OsdRestrictions.InheritedFlags(Crush, BucketFlags.Values, ClassFlags.Values, osd)).HasFlag(here);

    public OsdExtraInfo ExtraInfoOf(int osd) =>
        NewExtraInfo.TryGetValue(osd, out var info) ? info
        : osd < current.Daemons.ExtraInfos.Count ? current.Daemons.ExtraInfos[osd]
        : OsdExtraInfo.None;

    public OsdInfo InfoOf(int osd)
    {
        var info = current.Daemons.Infos.ElementAtOrDefault(osd);
        var (begin, end) = NewLastCleanInterval.GetValueOrDefault(osd, (info.LastCleanBegin, info.LastCleanEnd));
        return info with
        {
            UpFrom = Boots(osd) ? Epoch : info.UpFrom,
            UpThru = NewUpThru.GetValueOrDefault(osd, info.UpThru),
            DownAt = GoesDown(osd) ? Epoch : info.DownAt,
            LostAt = NewLost.GetValueOrDefault(osd, info.LostAt),
            LastCleanBegin = begin,
            LastCleanEnd = end,
        };
    }

    public bool Boots(int osd) => NewUpClient.ContainsKey(osd);

    public bool GoesDown(int osd) => current.IsUp(osd) && !IsUp(osd);

    public Guid UuidOf(int osd) => NewUuid.TryGetValue(osd, out var uuid) ? uuid : current.Daemons.Uuids.ElementAtOrDefault(osd);

    public int? FindOsd(Guid uuid)
    {
        var committed = current.Daemons.Uuids;
        for (var osd = 0; osd < committed.Count; osd++)
        {
            if (committed[osd] == uuid && !NewUuid.ContainsKey(osd) && Exists(osd))
            {
                return osd;
            }
        }

        return NewUuid.Where(pair => pair.Value == uuid && Exists(pair.Key)).Select(static pair => (int?)pair.Key).FirstOrDefault();
    }

    /// <summary>Whether the next epoch removes this OSD. The same epoch cannot create it again.</summary>
    public bool Removes(int osd) => current.Exists(osd) && !Exists(osd);

    /// <summary>Removes an OSD that is down. Its reweight stays, because CRUSH uses it for as long as the OSD is in a bucket.</summary>
    public void RemoveOsd(int osd)
    {
        NewUuid.Remove(osd);
        NewExtraInfo.Remove(osd);
        NewPrimaryAffinity.Remove(osd);
        NewLost.Remove(osd);
        NewUpThru.Remove(osd);
        NewState.Remove(osd);
        if (Exists(osd))
        {
            NewState[osd] = (uint)OsdState.Exists; // Flipping this bit clears all other state.
        }

        Upmaps.OnOsdChanged();
    }

    /// <summary>Marks down an OSD that is up in the committed map. Repeating the call has no effect.</summary>
    public void MarkDown(int osd) => NewState[osd] = NewState.GetValueOrDefault(osd) | (uint)OsdState.Up;

    /// <summary>Sets or clears state bits other than <c>exists</c> and <c>up</c>, whatever this epoch has done to them so far.</summary>
    public void SetBits(int osd, OsdState bits, bool isSet) => Flip(osd, bits & (isSet ? ~StateOf(osd) : StateOf(osd)));

    /// <summary>
    /// Sets an OSD's reweight. A nonzero weight also changes state bits, and an incremental holds only the last weight. The state changes
    /// are therefore adjusted, so that the result is the same as with an epoch for each weight.
    /// </summary>
    public void SetWeight(int osd, uint weight)
    {
        const OsdState Affected = OsdState.Exists | OsdState.AutoOut | OsdState.New;
        var wanted = Weighted(StateOf(osd), weight);
        NewWeight[osd] = weight;
        var unadjusted = Weighted(current.StateOf(osd), weight) ^ (OsdState)NewState.GetValueOrDefault(osd);
        Flip(osd, (unadjusted ^ wanted) & Affected);
        if (weight > 0 && ExtraInfoOf(osd) is { OldWeight: > 0 } info)
        {
            NewExtraInfo[osd] = info with { OldWeight = 0 };
        }

        Upmaps.OnOsdChanged();
    }

    /// <summary>Marks an OSD out and records its previous reweight.</summary>
    /// <param name="automatically">The OSD is marked in again when it boots.</param>
    public void MarkOut(int osd, bool automatically)
    {
        NewExtraInfo[osd] = ExtraInfoOf(osd) with { OldWeight = WeightOf(osd) };
        SetWeight(osd, 0);
        if (automatically)
        {
            SetBits(osd, OsdState.AutoOut, isSet: true);
        }
    }

    /// <summary>Marks an OSD in, with the reweight that it had before it was marked out, or else with 1.</summary>
    public void MarkIn(int osd)
    {
        var info = ExtraInfoOf(osd);
        SetWeight(osd, info.OldWeight > 0 ? info.OldWeight : FullWeight);
        NewExtraInfo[osd] = info with { OldWeight = 0 };
    }

    public PgPool? FindPool(long id) =>
        OldPools.Contains(id) ? null
        : NewPools.TryGetValue(id, out var pool) ? pool
        : current.Client.Pools.GetValueOrDefault(id);

    /// <summary>The ID of the pool with this name; null if there is none.</summary>
    public long? FindPool(string name)
    {
        foreach (var (id, known) in PoolNames())
        {
            if (known == name)
            {
                return id;
            }
        }

        return null;
    }

    public IReadOnlyDictionary<long, string> PoolNames()
    {
        var names = new SortedDictionary<long, string>(current.Client.PoolNames.ToDictionary());
        foreach (var (id, name) in NewPoolNames)
        {
            names[id] = name;
        }

        foreach (var id in OldPools)
        {
            names.Remove(id);
        }

        return names;
    }

    /// <summary>Whether this epoch creates the pool. The same epoch cannot remove it.</summary>
    public bool Creates(long pool) => NewPools.ContainsKey(pool) && !current.Client.Pools.ContainsKey(pool);

    /// <summary>
    /// Whether this epoch takes a name away from a pool. The same epoch cannot give it to another: Ceph may add the new entry to its
    /// index of names before it erases the old one, and its clients then cannot open the pool.
    /// </summary>
    public bool Releases(string poolName) => current.Client.PoolNames.Values.Contains(poolName) && FindPool(poolName) is null;

    public void RemovePool(long id)
    {
        NewPools.Remove(id);
        NewPoolNames.Remove(id);
        OldPools.Add(id);
    }

    public OrderedDictionary<string, string>? FindProfile(string name) =>
        OldProfiles.Contains(name) ? null
        : NewProfiles.TryGetValue(name, out var profile) ? profile
        : current.Client.ErasureCodeProfiles.GetValueOrDefault(name);

    public void RemoveProfile(string name)
    {
        NewProfiles.Remove(name);
        if (current.Client.ErasureCodeProfiles.ContainsKey(name))
        {
            OldProfiles.Add(name);
        }
    }

    /// <summary>Builds the incremental, the map that results from applying it, and the encoding of that map.</summary>
    /// <param name="features">The features to encode for. The checksum depends on them.</param>
    public (OsdMapIncremental Incremental, OsdMap Next, byte[] Encoded) Build(UTime now, Features features, OsdMapEncoder encoder)
    {
        var builder = new IncrementalBuilder(this, current);
        builder.AddConsequences(now);
        var draft = builder.Build(now, features);
        var next = OsdMapUpdate.Apply(current, draft);
        var encoded = encoder.Encode(next, features).ToArray();
        var crc = OsdMap.CrcOf(encoded);
        return (draft with { FullCrc = crc }, next with { Crc = crc }, encoded);
    }

    /// <summary>Builds the map of the next epoch without finishing the pending changes.</summary>
    public OsdMap Preview() =>
        OsdMapUpdate.Apply(current, new IncrementalBuilder(this, current).Build(UTime.Zero, Features.None));

    /// <summary>Whether the next epoch changes this OSD's state, weight or address.</summary>
    public bool Changes(int osd) => NewState.ContainsKey(osd) || NewWeight.ContainsKey(osd) || NewUpClient.ContainsKey(osd);

    private static OsdState Weighted(OsdState state, uint weight) =>
        weight > 0 ? (state | OsdState.Exists) & ~(OsdState.AutoOut | OsdState.New) : state;

    // OSDs read a state change of 0 as "flip up", so an entry whose bits are all flipped back is removed.
    private void Flip(int osd, OsdState bits)
    {
        var flipped = NewState.GetValueOrDefault(osd) ^ (uint)bits;
        if (flipped == 0)
        {
            NewState.Remove(osd);
        }
        else
        {
            NewState[osd] = flipped;
        }
    }
}
