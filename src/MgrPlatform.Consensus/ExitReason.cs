namespace MgrPlatform.Consensus;

/// <summary>Why a monitor stops.</summary>
public enum ExitReason
{
    /// <summary>The driver requested the stop.</summary>
    Stopped,

    /// <summary>The monitor was removed from the monmap.</summary>
    Removed,

    /// <summary>A write to the store failed, or the store's content is invalid.</summary>
    StoreFailed,

    /// <summary>The monitor lacks features that the quorum requires.</summary>
    Incompatible,

    /// <summary>The monitor's address changed in the monmap. It must restart with the new address.</summary>
    AddressChanged,
}
