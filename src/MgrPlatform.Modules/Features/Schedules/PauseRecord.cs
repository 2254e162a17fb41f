namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>The operator's last <c>pause</c> or <c>resume</c> of a schedule, as the cluster stores it.</summary>
internal sealed record PauseRecord(int Format, bool IsPaused, DateTimeOffset Since)
{
    public const int CurrentFormat = 1;
}
