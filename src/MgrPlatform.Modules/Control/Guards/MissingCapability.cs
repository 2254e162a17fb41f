using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Control.Guards;

/// <summary>Why a module's manifest does not allow a call.</summary>
/// <param name="What">Completes the sentence "The module may not …".</param>
/// <param name="Entry">The capability that would allow it. If there is none, <see cref="Problem"/> is set.</param>
internal sealed record MissingCapability(string What, CapabilityEntry? Entry)
{
    /// <summary>Replaces the advice to add <see cref="Entry"/>, where that would not help.</summary>
    public string? Problem { get; init; }

    /// <summary>Set for a change, which the action log then shows as denied.</summary>
    public ActionText? Action { get; init; }
}
