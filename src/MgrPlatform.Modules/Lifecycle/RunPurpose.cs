namespace MgrPlatform.Modules.Lifecycle;

/// <summary>What a run is loaded for.</summary>
internal enum RunPurpose
{
    /// <summary>To be in charge, now or when the manager becomes active.</summary>
    Active,

    /// <summary>To serve while the manager stands by, and no longer.</summary>
    Standby,

    /// <summary>Only what it declares is wanted: it will not be started, and its failure is nobody's loss.</summary>
    Describe,
}
