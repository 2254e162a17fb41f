namespace MgrPlatform.Modules.Lifecycle;

/// <summary>What the caller of a module's command meets. It is finer than <see cref="ModuleState"/>, whose names scripts match.</summary>
public enum ModuleCondition
{
    /// <summary>Its newest code handles commands.</summary>
    Running,

    /// <summary>Older code handles commands, because the newest code has failed to load.</summary>
    Outdated,

    /// <summary>Its source code is being compiled. Older code, if there is any, handles commands meanwhile.</summary>
    Building,

    Starting,

    Migrating,

    /// <summary>It waits for a runner that a person starts under a debugger.</summary>
    Attaching,

    /// <summary>It waits for the end of an <see cref="Obstacle"/>.</summary>
    Blocked,

    Restarting,

    Failed,

    Unsupported,

    /// <summary>It is enabled, but has no files on this host.</summary>
    Missing,

    Disabled,

    /// <summary>It is loaded on a standby manager.</summary>
    Warm,

    Stopping,
}
