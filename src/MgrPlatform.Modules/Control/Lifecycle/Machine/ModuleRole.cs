namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>What a module's runs are for on this manager.</summary>
public enum ModuleRole
{
    /// <summary>It should have no run.</summary>
    None,

    /// <summary>A standby keeps it loaded, and starts that run when it becomes active.</summary>
    Warm,

    /// <summary>A separate run works on a standby, and is replaced when that becomes active.</summary>
    ServesStandby,

    Active,
}
