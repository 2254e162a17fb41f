namespace MgrPlatform.Consensus.Messages;

/// <summary>What a member reports about its own disk, as part of its <see cref="LinkReport"/>.</summary>
/// <param name="IsFailing">Whether the disk has been much slower than those of the majority, and has not recovered yet.</param>
/// <param name="NeedsFailingDisk">Whether the sender reaches a majority only if it counts members with failing disks.</param>
/// <param name="SyncTime">The longest sync of a failing disk, and otherwise the disk's latency.</param>
/// <param name="SyncLimit">
/// A sync that takes this long makes the disk count as failing. The peers apply this limit, because a sync blocks the sender.
/// </param>
public sealed record DiskReport(bool IsFailing, bool NeedsFailingDisk, TimeSpan SyncTime, TimeSpan SyncLimit);
