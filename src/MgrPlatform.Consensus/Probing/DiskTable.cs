using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Probing;

/// <summary>
/// Which members have a failing disk. Each member judges its own disk and reports the result, so that all order the candidates alike.
/// A member cannot report while a sync blocks it, so its peers also judge that sync from its pings. Only progress depends on this,
/// never safety.
/// </summary>
internal sealed class DiskTable(MachineContext context)
{
    // A slow sync is an outlier if a majority is at least this much faster. If all disks are slow, none is failing.
    private const int OutlierRatio = 4;

    // A stall of this length does not count against a disk, but can distort the estimates of latency.
    private static readonly TimeSpan NoticeableStall = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StallMemory = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReviewTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TestInterval = TimeSpan.FromSeconds(1);

    // Members with good disks may answer pings but be unable to vote. After this time, elections wait for the failing disks again.
    private static readonly TimeSpan ElectionPatience = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Peer> _peers = [];
    private DiskHistory _history = new();
    private DiskHistory? _beforeOutlier;
    private Stall _ownStall;
    private TimeSpan _syncedAt;
    private TimeSpan? _noQuorumSince;

    /// <summary>The members with a failing disk, and the longest sync of each.</summary>
    public IEnumerable<(string Name, TimeSpan Sync)> Failing => Ranks.Where(IsFailing).Select(rank =>
        (context.Map.Members[rank].Name, rank == context.Rank ? _history.LongestSync : PeerAt(rank).Report!.SyncTime));

    /// <summary>
    /// The latency for which this member asks the others to wait. Outliers do not raise it until the disk counts as failing. They would
    /// lengthen the leases, and the others would then have to wait for those when they continue without this member.
    /// </summary>
    public TimeSpan OwnLatency => _history.IsFailing || _history.DebtAt(context.Now) == TimeSpan.Zero
        ? context.Peers.Disk.Value
        : Durations.Min(context.Peers.Disk.Value, NoticeableStall);

    /// <summary>
    /// Whether this member should write now to find out if its disk has recovered. It may get no other writes. After an outlier, it
    /// does so only while the others have a quorum without it, because another one would delay them.
    /// </summary>
    public bool NeedsTest =>
        _history.IsFailing && context.Now - _syncedAt >= TestInterval && (IsLeftOut || _syncedAt > _history.OutlierAt);

    /// <summary>Whether this member or a peer can talk to a majority that has no failing disk.</summary>
    public bool SeesFastMajority => Ranks.Any(HasFastMajority);

    /// <summary>Whether the others have a quorum without this member.</summary>
    public bool IsLeftOut => context.Quorum is null && context.Links.SeesQuorum;

    private IEnumerable<int> Ranks => Enumerable.Range(0, context.Map.Members.Count);

    public bool IsFailing(int rank) => rank == context.Rank ? _history.IsFailing : Find(rank)?.Report?.IsFailing == true;

    /// <summary>Orders the candidates: 0 can form a fast quorum, 1 needs a failing disk for a majority, and 2 has one itself.</summary>
    public int Handicap(int rank)
    {
        var report = rank == context.Rank ? context.Links.Own?.Disk : Find(rank)?.Report;
        return IsFailing(rank) ? 2 : report?.NeedsFailingDisk == true ? 1 : 0;
    }

    /// <summary>Whether the quorum or the election does without this peer, so that its delays must not extend any timeout.</summary>
    public bool IsIgnored(int rank) => rank != context.Rank && IsFailing(rank) && (context.Quorum is { } quorum
        ? !quorum.Ranks.Contains(rank)
        : !(context.Now - _noQuorumSince > ElectionPatience) && SeesFastMajority);

    /// <summary>Whether this peer has a failing disk, and is in a quorum that has a majority without such disks.</summary>
    public bool IsSpare(int rank) => IsFailing(rank) && context.Quorum is { } quorum && IsFastMajority(quorum.Ranks);

    public bool IsFastMajority(IEnumerable<int> ranks) => ranks.Count(rank => !IsFailing(rank)) >= context.Map.Majority;

    /// <summary>Removes the members with a failing disk that a majority does not need, the slowest first.</summary>
    public IReadOnlyList<int> WithoutSpares(ICollection<int> voters)
    {
        var failing = voters.Where(rank => rank != context.Rank && IsFailing(rank));
        var spares = failing.OrderByDescending(rank => PeerAt(rank).Report!.SyncTime).Take(voters.Count - context.Map.Majority);
        return [.. voters.Except(spares)];
    }

    /// <summary>Whether a long sync of either end may have delayed an echo that was requested at this time.</summary>
    public bool HasDelayed(int rank, TimeSpan requested) => PeerAt(rank).LongStallAt > requested
        || (_ownStall.Length >= NoticeableStall && _ownStall.At > requested);

    public DiskReport Report(IReadOnlyList<int> unlinked)
    {
        var linked = Ranks.Except(unlinked).ToList();
        var needsFailingDisk = linked.Count >= context.Map.Majority && !IsFastMajority(linked);
        var syncTime = _history.IsFailing ? _history.LongestSync : context.Peers.Disk.Value;
        return new DiskReport(_history.IsFailing, needsFailingDisk, syncTime, _history.SyncLimit(context.Now));
    }

    public void OnPingTime()
    {
        _noQuorumSince = context.Quorum is not null || context.Links.SeesQuorum ? null : _noQuorumSince ?? context.Now;
        if (_peers.Count > context.Map.Members.Count)
        {
            context.RemoveFormerMembers(_peers);
        }
    }

    /// <summary>Judges a finished sync of this member. Returns true if the peers should be notified at once.</summary>
    public bool OnSynced(TimeSpan length)
    {
        var before = _history;
        if (length >= SyncPings.Negligible && length >= _ownStall.Recent(length, context.Now) / OutlierRatio)
        {
            _ownStall = new Stall(length, context.Now);
        }

        if (length >= SyncPings.LongSync && IsOutlier(context.Rank, length))
        {
            _beforeOutlier ??= _history;
            _history = _history.AfterOutlier(length, context.Now, IsLeftOut);
        }
        else
        {
            _history = _history.AfterNormalSync(context.Now);
        }

        _syncedAt = context.Now;
        return !ReferenceEquals(before, _history);
    }

    /// <summary>Records a ping that the peer's state machine sent, as opposed to its driver during a sync.</summary>
    public void OnReport(int rank, DiskReport? report)
    {
        PeerAt(rank).Report = report;
        ReviewOutlier();
    }

    /// <summary>Records the age of a peer's running sync. Returns true if the sync has exceeded the peer's limit.</summary>
    public bool OnStalled(int rank, TimeSpan age)
    {
        var peer = PeerAt(rank);
        peer.Stall = age >= peer.Stall.Recent(age, context.Now) / OutlierRatio ? new Stall(age, context.Now) : peer.Stall;
        peer.LongStallAt = age >= NoticeableStall ? context.Now : peer.LongStallAt;
        ReviewOutlier();
        if (peer.Report is not { } report || age < report.SyncLimit || !IsOutlier(rank, age))
        {
            return false;
        }

        peer.Report = report with { IsFailing = true, SyncTime = Durations.Max(report.SyncTime, age) };
        return true;
    }

    /// <summary>
    /// A member reads its peers' pings only after its own sync. If they show that the peers were slow at the same time, as on shared
    /// storage, that sync was no outlier after all.
    /// </summary>
    private void ReviewOutlier()
    {
        if (_beforeOutlier is null || context.Now - _ownStall.At > ReviewTime)
        {
            _beforeOutlier = null;
        }
        else if (!IsOutlier(context.Rank, _ownStall.Length))
        {
            _history = _beforeOutlier.AfterNormalSync(context.Now);
            _beforeOutlier = null;
            context.Links.Update();
        }
    }

    private bool IsOutlier(int slowRank, TimeSpan length) =>
        Ranks.Count(rank => rank == slowRank || RecentSync(rank, length) * OutlierRatio > length) < context.Map.Majority;

    /// <summary>The member's longest known sync around the time of a sync that has taken <paramref name="length"/> until now.</summary>
    private TimeSpan RecentSync(int rank, TimeSpan length)
    {
        if (rank == context.Rank)
        {
            return Durations.Max(context.Peers.Disk.Value, _ownStall.Recent(length, context.Now));
        }

        // A peer that was slow still counts as slow while it is down. Otherwise its failure would make the other slow disks outliers.
        var peer = PeerAt(rank);
        return Durations.Max(peer.Report?.SyncTime ?? TimeSpan.Zero, peer.Stall.Recent(length, context.Now));
    }

    private bool HasFastMajority(int rank) =>
        !IsFailing(rank) && context.Links.ReportOf(rank) is { } links && IsFastMajority(Ranks.Except(links.Unlinked));

    private Peer? Find(int rank) =>
        context.Map.Members.ElementAtOrDefault(rank) is { } member ? _peers.GetValueOrDefault(member.Address) : null;

    private Peer PeerAt(int rank) => Find(rank) ?? (_peers[context.Map.Members[rank].Address] = new Peer());

    private readonly record struct Stall(TimeSpan Length, TimeSpan At)
    {
        public TimeSpan Recent(TimeSpan window, TimeSpan now) => now - At <= window + StallMemory ? Length : TimeSpan.Zero;
    }

    /// <summary>It is kept while the peer is silent, because a hanging disk is the likely reason.</summary>
    private sealed class Peer
    {
        public DiskReport? Report { get; set; }

        public Stall Stall { get; set; }

        public TimeSpan? LongStallAt { get; set; }
    }
}
