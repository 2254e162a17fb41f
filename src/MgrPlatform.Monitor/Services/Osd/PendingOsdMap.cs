using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The changes that will form the next epoch of an OSD map. Queries such as <see cref="IsUp"/> return the state of the next epoch, so that
/// the changes within one epoch do not contradict each other. This class does no I/O.
/// </summary>
internal sealed partial class PendingOsdMap(OsdMap current)
{
    private const int FullWeight = 0x10000;

    private OsdCounts? _committedCounts;

    public OsdMap Current { get; } = current;

    public uint Epoch => Current.Epoch + 1;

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

    public SortedDictionary<EntityAddress, UTime> NewBlocklist { get; } = new(EntityAddressOrder.Instance);

    public SortedSet<EntityAddress> OldBlocklist { get; } = new(EntityAddressOrder.Instance);

    public SortedDictionary<EntityAddress, UTime> NewRangeBlocklist { get; } = new(EntityAddressOrder.Instance);

    public SortedSet<EntityAddress> OldRangeBlocklist { get; } = new(EntityAddressOrder.Instance);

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

    public SortedDictionary<int, uint> NewCrushNodeFlags { get; } = [];

    public SortedDictionary<int, uint> NewDeviceClassFlags { get; } = [];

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

    public CrushMap? NewCrush { get; set; }

    public OsdMapFlags Flags => NewFlags ?? Current.Client.Flags;

    public Release OsdRelease => NewRequireOsdRelease ?? Current.Daemons.RequireOsdRelease;

    public int MaxOsd => NewMaxOsd ?? Current.Client.MaxOsd;

    public CrushMap Crush => NewCrush ?? Current.Client.Crush ?? new CrushMap();

    /// <summary>An OSD's state in the next epoch.</summary>
    public OsdState StateOf(int osd)
    {
        var state = Weighted(Current.StateOf(osd), NewWeight.GetValueOrDefault(osd));
        if (NewState.TryGetValue(osd, out var flipped))
        {
            state = state.HasFlag(OsdState.Exists) && ((OsdState)flipped).HasFlag(OsdState.Exists)
                ? OsdState.None
                : state ^ (OsdState)flipped;
        }

        return NewUpClient.ContainsKey(osd) ? state | OsdState.Exists | OsdState.Up : state;
    }

    public bool Exists(int osd) => StateOf(osd).HasFlag(OsdState.Exists);

    public bool IsUp(int osd) => StateOf(osd).HasFlag(OsdState.Exists | OsdState.Up);

    public uint WeightOf(int osd) => NewWeight.TryGetValue(osd, out var weight) ? weight : Current.WeightOf(osd);

    public bool IsIn(int osd) => Exists(osd) && WeightOf(osd) > 0;

    /// <summary>Counts the OSDs of the next epoch. After the first call it visits only those that have changed.</summary>
    public OsdCounts CountOsds()
    {
        var (existing, up, inside) = _committedCounts ??= OsdCounts.Of(Current);
        foreach (var osd in NewState.Keys.Union(NewWeight.Keys).Union(NewUpClient.Keys))
        {
            existing += Difference(Current.Exists(osd), Exists(osd));
            up += Difference(Current.IsUp(osd), IsUp(osd));
            inside += Difference(Current.IsIn(osd), IsIn(osd));
        }

        return new OsdCounts(existing, up, inside);

        static int Difference(bool before, bool after) => before == after ? 0 : after ? 1 : -1;
    }

    /// <summary>Whether a flag such as <see cref="OsdMapFlags.NoUp"/> is set for the cluster or for this OSD.</summary>
    public bool Forbids(int osd, OsdMapFlags everywhere, OsdState here) => Flags.HasFlag(everywhere) || Current.FlagsOf(osd).HasFlag(here);

    public OsdExtraInfo ExtraInfoOf(int osd) =>
        NewExtraInfo.TryGetValue(osd, out var info) ? info
        : osd < Current.Daemons.ExtraInfos.Count ? Current.Daemons.ExtraInfos[osd]
        : OsdExtraInfo.None;

    public OsdInfo InfoOf(int osd) => osd < Current.Daemons.Infos.Count ? Current.Daemons.Infos[osd] : default;

    public Guid UuidOf(int osd) => NewUuid.TryGetValue(osd, out var uuid) ? uuid : Current.Daemons.Uuids.ElementAtOrDefault(osd);

    /// <summary>Whether the next epoch removes this OSD. The same epoch cannot create it again.</summary>
    public bool Removes(int osd) => Current.Exists(osd) && !Exists(osd);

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
        var unadjusted = Weighted(Current.StateOf(osd), weight) ^ (OsdState)NewState.GetValueOrDefault(osd);
        Flip(osd, (unadjusted ^ wanted) & Affected);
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
        : Current.Client.Pools.GetValueOrDefault(id);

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
        var names = new SortedDictionary<long, string>(Current.Client.PoolNames.ToDictionary());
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

    public OrderedDictionary<string, string>? FindProfile(string name) =>
        OldProfiles.Contains(name) ? null
        : NewProfiles.TryGetValue(name, out var profile) ? profile
        : Current.Client.ErasureCodeProfiles.GetValueOrDefault(name);

    /// <summary>Builds the incremental, the map that results from applying it, and the encoding of that map.</summary>
    /// <param name="features">The features to encode for. The checksum depends on them.</param>
    public (OsdMapIncremental Incremental, OsdMap Next, byte[] Encoded) Build(UTime now, Features features, OsdMapEncoder encoder)
    {
        EnforceInvariants();
        var draft = new OsdMapIncremental(BuildClient(now), BuildDaemons(features), 0, 0);
        var next = OsdMapUpdate.Apply(Current, draft);
        var encoded = encoder.Encode(next, features).ToArray();
        var crc = OsdMap.CrcOf(encoded);
        return (draft with { FullCrc = crc }, next with { Crc = crc }, encoded);
    }

    /// <summary>Builds the map of the next epoch without finishing the pending changes.</summary>
    public OsdMap Preview() =>
        OsdMapUpdate.Apply(Current, new OsdMapIncremental(BuildClient(UTime.Zero), BuildDaemons(Features.None), 0, 0));

    private OsdIncrementalClientPart BuildClient(UTime now) => new()
    {
        StructVersion = OsdRelease >= Release.Reef ? OsdIncrementalClientPart.ReefVersion : OsdIncrementalClientPart.PacificVersion,
        Fsid = Current.Client.Fsid,
        Epoch = Epoch,
        Modified = now,
        NewPoolMax = NewPoolMax ?? OsdIncrementalClientPart.Unchanged,
        NewFlags = NewFlags is { } flags && flags != Current.Client.Flags ? (int)flags : OsdIncrementalClientPart.Unchanged,
        Crush = NewCrush,
        NewMaxOsd = NewMaxOsd ?? OsdIncrementalClientPart.Unchanged,
        NewPools = BuildPools(),
        NewPoolNames = NewPoolNames,
        OldPools = [.. OldPools],
        NewUpClient = NewUpClient,
        NewState = NewState,
        NewWeight = NewWeight,
        NewPgTemp = NewPgTemp,
        NewPrimaryTemp = NewPrimaryTemp,
        NewPrimaryAffinity = NewPrimaryAffinity,
        NewErasureCodeProfiles = NewProfiles,
        OldErasureCodeProfiles = [.. OldProfiles],
        NewPgUpmap = NewPgUpmap,
        OldPgUpmap = [.. OldPgUpmap],
        NewPgUpmapItems = NewPgUpmapItems,
        OldPgUpmapItems = [.. OldPgUpmapItems],
        NewPgUpmapPrimaries = NewPgUpmapPrimaries,
        OldPgUpmapPrimaries = [.. OldPgUpmapPrimaries],
        NewRemovedSnaps = NewRemovedSnaps,
        NewPurgedSnaps = NewPurgedSnaps,
        NewLastUpChange = NewUpClient.Count > 0 || NewState.Any(pair => GoesUpOrDown(pair.Key, pair.Value)) ? now : UTime.Zero,
        NewLastInChange = NewWeight.Any(pair => (pair.Value > 0) != (Current.WeightOf(pair.Key) > 0)) ? now : UTime.Zero,
    };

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

    // An OSD that is purged while it is up goes down as well.
    private bool GoesUpOrDown(int osd, uint bits) =>
        Current.IsUp(osd) && ((OsdState)bits & (OsdState.Up | OsdState.Exists)) != OsdState.None;

    private SortedDictionary<long, PgPool> BuildPools()
    {
        var pools = new SortedDictionary<long, PgPool>();
        foreach (var (id, pool) in NewPools)
        {
            pools[id] = pool with { LastChange = Epoch };
        }

        // OSDs encode all pools with the same version when they verify a map's checksum.
        foreach (var id in OsdRelease >= Release.Tentacle ? PoolNames().Keys : [])
        {
            if ((pools.GetValueOrDefault(id) ?? FindPool(id)) is { StructVersion: < PgPool.TentacleVersion } older)
            {
                pools[id] = older with { StructVersion = PgPool.TentacleVersion };
            }
        }

        return pools;
    }

    private OsdIncrementalDaemonPart BuildDaemons(Features features) => new()
    {
        StructVersion = NewRangeBlocklist.Count > 0 || OldRangeBlocklist.Count > 0
            ? OsdIncrementalDaemonPart.RangeBlocklistVersion
            : OsdIncrementalDaemonPart.PacificVersion,
        NewHeartbeatBackUp = NewHeartbeatBackUp,
        NewUpThru = NewUpThru,
        NewLastCleanInterval = NewLastCleanInterval,
        NewLost = NewLost,
        NewBlocklist = NewBlocklist,
        OldBlocklist = [.. OldBlocklist],
        NewRangeBlocklist = NewRangeBlocklist,
        OldRangeBlocklist = [.. OldRangeBlocklist],
        NewUpCluster = NewUpCluster,
        NewUuid = NewUuid,
        NewExtraInfo = NewExtraInfo,
        NewHeartbeatFrontUp = NewHeartbeatFrontUp,
        EncodeFeatures = features,
        NewFullRatio = NewFullRatio ?? -1,
        NewNearFullRatio = NewNearFullRatio ?? -1,
        NewBackfillFullRatio = NewBackfillFullRatio ?? -1,
        NewRequireMinCompatClient = NewRequireMinCompatClient ?? OsdIncrementalDaemonPart.UnchangedRelease,
        NewRequireOsdRelease = NewRequireOsdRelease ?? OsdIncrementalDaemonPart.UnchangedRelease,
        NewCrushNodeFlags = NewCrushNodeFlags,
        NewDeviceClassFlags = NewDeviceClassFlags,
    };
}
