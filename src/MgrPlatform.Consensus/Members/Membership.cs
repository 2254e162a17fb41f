using MgrPlatform.Consensus.Election;
using MgrPlatform.Consensus.Paxos;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Members;

/// <summary>Tracks which monmap this member uses, and whether its store can be trusted for voting.</summary>
internal sealed class Membership(MachineContext context, PaxosLog log, Elector elector)
{
    private bool _isInFullSync;
    private bool _hasCaughtUp;

    /// <summary>Whether this member has ever been in a quorum.</summary>
    public bool HasJoined { get; private set; }

    /// <summary>Whether the store holds any of the cluster's history. Probe messages report this as <c>has_ever_joined</c>.</summary>
    public bool HasHistory => !_isInFullSync && (HasJoined || _hasCaughtUp || log.Last > 0 || log.Pending is not null);

    /// <summary>
    /// Whether this member may vote in an existing cluster. A member with an empty store that has never voted may have lost its
    /// store. It must not form a majority with members that lack the values it has lost. A stored election epoch is enough for
    /// trust, because everything that the member accepted after that election is on its disk.
    /// </summary>
    public bool IsTrusted => !_isInFullSync && (HasHistory || elector.Epoch > 0);

    /// <summary>Loads the membership state and the monmap from the store. Returns false if the store has no monmap.</summary>
    public bool Load(bool isInFullSync)
    {
        HasJoined = context.Store.Get(StoreKeys.Monitor, StoreKeys.Joined) is not null;
        Refresh(isInFullSync);
        if (FindMap(isInFullSync) is not { } map)
        {
            return false;
        }

        context.Map = map;
        context.Rank = map.RankOf(context.Identity.Address);
        return true;
    }

    /// <summary>Refreshes the inputs of <see cref="HasHistory"/> and <see cref="IsTrusted"/>, which a sync may have changed.</summary>
    public void Refresh(bool isInFullSync)
    {
        _isInFullSync = isInFullSync;
        _hasCaughtUp = context.Store.Get(StoreKeys.Monitor, StoreKeys.CaughtUp) is not null;
    }

    /// <summary>
    /// Switches to a newer monmap. Writes are ordered, so the map is on disk before any vote or promise that is made under it.
    /// </summary>
    public void Adopt(QuorumMap map)
    {
        context.Map = map;
        context.Write(new StoreTransactionBuilder().Put(StoreKeys.MonSync, StoreKeys.TempNewerMonMap, map.Encoded).Build());
        context.Emit(new QuorumEffect.MapAdopted(map));
    }

    public void MarkJoined()
    {
        if (!HasJoined && log.Last > 0)
        {
            HasJoined = true;
            context.Write(new StoreTransactionBuilder().Put(StoreKeys.Monitor, StoreKeys.Joined, context.EncodeNumber(1)).Build());
        }
    }

    private QuorumMap? FindMap(bool isInFullSync)
    {
        var newer = Read(StoreKeys.MonSync, StoreKeys.TempNewerMonMap);
        var last = context.Store.GetNumber(StoreKeys.MonMap, StoreKeys.LastCommitted);
        if (!isInFullSync && last > 0 && Read(StoreKeys.MonMap, PaxosLog.Key(last)) is { } committed)
        {
            return newer is not null && newer.Epoch > committed.Epoch ? newer : committed;
        }

        return (isInFullSync ? Read(StoreKeys.MonSync, StoreKeys.LatestMonMap) : null) ?? newer ?? Read(StoreKeys.Mkfs, StoreKeys.MonMap);
    }

    private QuorumMap? Read(string prefix, string key) =>
        context.Store.Get(prefix, key) is { } bytes && context.Codec.TryDecodeMap(bytes, out var map) ? map : null;
}
