using MgrPlatform.Manager.Pg.Accounting;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>The extremes and the OSDs of a page's PGs, so that health checks and searches can skip the page. Immutable.</summary>
internal sealed class PageSummary
{
    /// <param name="parts">At least one.</param>
    public PageSummary(PgInfo[] parts)
    {
        Osds = new PageOsds(parts);
        AreAllActive = true;
        OldestScrub = parts[0].LastScrubStamp;
        OldestDeepScrub = parts[0].LastDeepScrubStamp;
        PurgedSnaps = SnapsPurged.InAll(parts.Select(static part => part.PurgedSnaps));
        foreach (var part in parts)
        {
            States |= part.State;
            AreAllActive &= part.State.Has(PgState.Active);
            OldestScrub = Earlier(OldestScrub, part.LastScrubStamp);
            OldestDeepScrub = Earlier(OldestDeepScrub, part.LastDeepScrubStamp);
            MaxSnapTrimQueue = Math.Max(MaxSnapTrimQueue, part.SnapTrimQueueLength);
        }
    }

    public PageOsds Osds { get; }

    /// <summary>The state bits that any of the PGs has.</summary>
    public PgState States { get; }

    public bool AreAllActive { get; }

    public UTime OldestScrub { get; }

    public UTime OldestDeepScrub { get; }

    public uint MaxSnapTrimQueue { get; }

    /// <summary>The snapshots that all of the PGs have purged.</summary>
    public IReadOnlyList<SnapInterval> PurgedSnaps { get; }

    private static UTime Earlier(UTime left, UTime right) => left < right ? left : right;
}
