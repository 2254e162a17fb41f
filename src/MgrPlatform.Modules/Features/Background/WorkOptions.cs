namespace MgrPlatform.Modules.Features.Background;

public sealed record WorkOptions
{
    /// <summary>How long a reload or a stop waits for a schedule's run or a job's step before it cancels it.</summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a cancelled handler may clean up before its process is asked to exit.</summary>
    public TimeSpan CancelGrace { get; init; } = TimeSpan.FromSeconds(3);
}
