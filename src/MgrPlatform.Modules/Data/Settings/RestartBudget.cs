namespace MgrPlatform.Modules.Data.Settings;

/// <summary>How often a failing module is started again, and how patiently.</summary>
public sealed record RestartBudget
{
    public TimeSpan FirstDelay { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>One failure more than this within <see cref="Window"/> and the module is failed.</summary>
    public int Restarts { get; init; } = 5;

    public TimeSpan Window { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The longest delay between the attempts of a module that the manager's disk blocks.</summary>
    public TimeSpan BlockedDelay { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The same for other obstacles. It is longer, because each attempt can cost the cluster a blocklist entry.</summary>
    public TimeSpan OutageDelay { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The delay between the first attempts of a failed module. With its load, an attempt then takes about a minute.</summary>
    public TimeSpan FailedDelay { get; init; } = TimeSpan.FromSeconds(55);

    public TimeSpan MaxFailedDelay { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>How long a module must serve, at least, before it counts as working.</summary>
    public TimeSpan ProvenAfter { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The delay before an attempt of a failed module. It doubles after the first <see cref="Restarts"/> attempts.</summary>
    public TimeSpan DelayBeforeAttempt(int attempt)
    {
        var delay = FailedDelay * Math.Pow(2, Math.Clamp(attempt - Restarts, 0, 20));
        return delay < MaxFailedDelay ? delay : MaxFailedDelay;
    }

    /// <summary>The delay before the restart after <paramref name="failures"/> failures in the window: doubles each time.</summary>
    public TimeSpan DelayAfter(int failures)
    {
        var delay = FirstDelay.TotalSeconds * Math.Pow(2, Math.Min(failures, 30) - 1);
        return TimeSpan.FromSeconds(Math.Min(delay, MaxDelay.TotalSeconds));
    }
}
