namespace MgrPlatform.Manager.Role;

/// <summary>The kind of a cluster's monitors. If they differ, the first kind in this list applies.</summary>
internal enum MonitorKind
{
    Ceph,

    /// <summary>Takes a command table from any beacon, executes a resent command only once, and refuses changes of an ended term.</summary>
    Mgrp,
}
