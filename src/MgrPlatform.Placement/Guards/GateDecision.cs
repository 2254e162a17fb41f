namespace MgrPlatform.Placement.Guards;

/// <summary>Whether a change may start now.</summary>
public abstract record GateDecision
{
    /// <summary>The reasons of the assessment that led to it, as sentences.</summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <param name="Subject">It completes "waiting for".</param>
    public sealed record Wait(string Subject) : GateDecision;

    /// <summary>Waiting cannot make the change safe.</summary>
    public sealed record Refuse(string Cause) : GateDecision;

    /// <param name="Meaning">How the change was understood.</param>
    public sealed record Proceed(string Meaning, ChangeTracker Tracker) : GateDecision;
}
