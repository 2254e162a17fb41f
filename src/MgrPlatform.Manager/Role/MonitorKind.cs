namespace MgrPlatform.Manager.Role;

/// <summary>The kind of a cluster's monitors. If they differ, the first kind in this list applies.</summary>
internal enum MonitorKind
{
    /// <summary>An mgrp monitor without fencing, with which a manager refuses to work.</summary>
    Outdated,

    Ceph,

    /// <summary>Takes a command table from any beacon, executes a resent command only once, and refuses changes of an ended term.</summary>
    Mgrp,
}
