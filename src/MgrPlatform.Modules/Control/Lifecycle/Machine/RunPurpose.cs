namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>What a run is loaded for.</summary>
internal enum RunPurpose
{
    /// <summary>To be the active run, now or when the manager becomes active.</summary>
    Active,

    /// <summary>To serve only while the manager is a standby.</summary>
    Standby,

    /// <summary>To read its declarations only. It is not started, and a failure is harmless.</summary>
    Describe,
}
