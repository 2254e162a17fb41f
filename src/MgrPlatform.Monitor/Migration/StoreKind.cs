namespace MgrPlatform.Monitor.Migration;

/// <summary>The monitor that wrote a store.</summary>
internal enum StoreKind
{
    Ceph,
    Mgrp,
}
