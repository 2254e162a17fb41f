namespace MgrPlatform.PluginSdk;

/// <summary>Why a module is shut down.</summary>
public enum ShutdownReason
{
    /// <summary>The manager is exiting. The module stays enabled, and continues on the next active manager.</summary>
    Exit,

    /// <summary>New code replaces this instance on the same manager: a reload, an upgrade or a rollback.</summary>
    Reload,

    /// <summary>The module was disabled or removed, so no instance follows.</summary>
    Disable,

    /// <summary>The manager changes its role. The module stays enabled, and continues on the active manager.</summary>
    Failover,
}
