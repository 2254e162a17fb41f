namespace MgrPlatform.Manager.Role;

/// <summary>The progress of publishing the command table to the monitors.</summary>
internal enum CommandPhase
{
    /// <summary>The table must not be published yet.</summary>
    Withheld,

    /// <summary>Beacons report the manager as available and carry the table, but the map does not confirm it yet.</summary>
    Offered,

    /// <summary>The map shows the manager as available, so the monitors have the table.</summary>
    Published,

    /// <summary>Beacons report the manager as unavailable, so that a changed table can be offered.</summary>
    Withdrawn,
}
