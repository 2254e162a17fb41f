using MgrPlatform.Consensus;
using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Simulation.Bugs;

/// <summary>
/// A member that voted for the first quorum and missed its first commits reports that it has version 1, never gets it, and copies for ever.
/// (mgrp had this bug.)
/// </summary>
public sealed class SyncFromOne : PlantedBug
{
    public override void Effects(QuorumMachine machine, List<QuorumEffect> effects, Action<QuorumInput> give) =>
        Alter<SyncMessage>(effects, static message => message is { Operation: SyncOperation.GetCookieRecent, LastCommitted: 0 }
            ? message with { LastCommitted = 1 }
            : message);
}
