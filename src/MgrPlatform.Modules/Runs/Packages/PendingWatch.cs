namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>An upgrade that is undone if the new version fails soon. It is stored, so that the next active manager can finish it.</summary>
/// <param name="Id">Distinguishes two upgrades to the same package.</param>
/// <param name="Seconds">How long the new version must run without a failure.</param>
/// <param name="Older">The rollback target before the upgrade, which becomes that again if the upgrade is undone.</param>
/// <param name="WasRolledBack"><see cref="Installation.RolledBack"/> before the upgrade.</param>
/// <param name="FailingSchedules">
/// The schedules that were failing before the upgrade, separated by spaces so that records compare by value. Null if a manager that does
/// not watch schedules began the upgrade.
/// </param>
/// <param name="OlderOptions"><see cref="Installation.PreviousOptions"/> before the upgrade.</param>
/// <param name="OlderValues"><see cref="Installation.Options"/> before the upgrade.</param>
internal sealed record PendingWatch(
    string Id, int Seconds, StoredPackage? Older = null, bool WasRolledBack = false, string? FailingSchedules = null,
    Dictionary<string, string?>? OlderOptions = null, Dictionary<string, string?>? OlderValues = null);
