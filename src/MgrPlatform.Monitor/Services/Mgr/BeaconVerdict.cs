namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>What a beacon changed.</summary>
/// <param name="Restarted">The name of the active manager if the beacon shows that it has restarted; otherwise null.</param>
/// <param name="Activated">Whether the sender became the active manager.</param>
/// <param name="TakesCommands">Whether the beacon's command table replaces the stored one.</param>
internal readonly record struct BeaconVerdict(
    string? Restarted, bool Activated, bool StandbyStarted, bool StandbyRestarted, bool BecameAvailable, bool TakesCommands);
