namespace MgrPlatform.PluginSdk;

/// <summary>Ceph's levels of the cluster log.</summary>
public enum ClusterLogLevel
{
    /// <summary>For developers.</summary>
    Debug,

    /// <summary>A normal event.</summary>
    Info,

    /// <summary>A security event.</summary>
    Sec,

    /// <summary>A problem that may need attention.</summary>
    Warning,

    /// <summary>An operator must act.</summary>
    Error,
}
