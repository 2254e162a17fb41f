using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>A schedule at a moment: its settings, and what <c>module schedule ls</c> and the health check show.</summary>
/// <param name="Problem">Why the interval's option cannot be used; empty when it can.</param>
internal sealed record ScheduleStatus(
    string Module, ScheduleDeclaration Declaration, ScheduleSettings Settings, ScheduleRecord? Record, bool IsEnabled, string Problem)
{
    /// <inheritdoc cref="ScheduleMachine.StoreError"/>
    public string? StoreError { get; init; }

    public string Error => this switch
    {
        { Problem.Length: > 0 } => Problem,
        { StoreError: { } error } => $"no run can start, because its record cannot be stored: {ModuleText.OneLine(error)}",
        _ => ModuleText.OneLine(Record?.Error ?? ""),
    };

    /// <summary>Also while the next run is in progress, so that the health check does not flap.</summary>
    public bool IsFailing => Error.Length > 0 && !Settings.IsPaused && !IsDisabled;

    public string State
    {
        get
        {
            if (IsEnabled && Record is { IsRunning: true })
            {
                return "running";
            }

            if (Settings.IsPaused)
            {
                return "paused";
            }

            if (IsDisabled)
            {
                return "disabled";
            }

            if (IsFailing)
            {
                return "failing";
            }

            return "waiting";
        }
    }

    /// <summary>What keeps a due run from starting, or null.</summary>
    public string? WaitingFor => State is "waiting" or "failing" ? Settings.Obstacle : null;

    public DateTimeOffset? NextRun => IsEnabled ? Settings.NextAfter(Record) : null;

    public string Timing => Declaration.IntervalOption is { } option
        ? $"{Settings.Timing?.ToString() ?? "never"} (option {option.Name})"
        : $"{Settings.Timing}";

    private bool IsDisabled => !IsEnabled || (Settings.Timing is null && Problem.Length == 0);
}
