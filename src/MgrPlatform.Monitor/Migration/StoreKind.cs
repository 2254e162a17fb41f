namespace MgrPlatform.Monitor.Migration;

/// <summary>The kind of monitor that wrote a store.</summary>
internal enum StoreKind
{
    Ceph,
    Mgrp,
}
