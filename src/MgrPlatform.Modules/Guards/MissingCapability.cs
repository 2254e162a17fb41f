namespace MgrPlatform.Modules.Guards;

/// <summary>Why a module's manifest does not allow a call.</summary>
/// <param name="What">Completes the sentence "The module may not …".</param>
/// <param name="Entry">The member of <c>capabilities</c> that would allow it.</param>
internal sealed record MissingCapability(string What, string Entry)
{
    /// <summary>Replaces the advice to add <see cref="Entry"/>, where that would not help.</summary>
    public string? Problem { get; init; }

    /// <summary>Set for a change, which the action log then shows as denied.</summary>
    public ActionText? Action { get; init; }
}
