namespace MgrPlatform.Manager.Role;

/// <summary>A manager's role in its cluster.</summary>
public enum ManagerRole
{
    /// <summary>Known to the monitors, or about to be; serves no clients.</summary>
    Standby,

    /// <summary>The map names it; it is getting ready.</summary>
    Starting,

    /// <summary>It serves.</summary>
    Active,

    /// <summary>No longer the active manager. It stops its services and returns to standby.</summary>
    Stopping,
}
