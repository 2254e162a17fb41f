namespace MgrPlatform.Manager.Role;

/// <summary>What every monitor of the cluster supports. Each kind includes the one before it.</summary>
internal enum MonitorKind
{
    Ceph,

    /// <summary>Takes a command table from any beacon, and executes a resent command only once.</summary>
    Mgrp,

    /// <summary>Refuses a change from a term that has ended.</summary>
    MgrpWithFencing,
}
