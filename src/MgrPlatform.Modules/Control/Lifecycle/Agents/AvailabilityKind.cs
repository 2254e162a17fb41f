using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>
/// Whether a module handles commands, and if not, why. It is more detailed than <see cref="ModuleState"/>, which cannot get new values
/// because scripts match its names.
/// </summary>
public enum AvailabilityKind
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
