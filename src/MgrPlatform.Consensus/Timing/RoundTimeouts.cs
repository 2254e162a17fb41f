namespace MgrPlatform.Consensus.Timing;

/// <summary>
/// Extends the timeouts of rounds that wait for other members: by the latency of disks and links, and by a backoff after failed rounds.
/// Dead members are detected by their missing pings, so neither delays a failover.
/// </summary>
internal sealed class RoundTimeouts
{
    /// <summary>
    /// The maximum number of sequential disk syncs and round trips in a round, including syncs that were already running.
    /// </summary>
    public const int MaxSteps = 6;

    private const int MaxBackoff = 4;

    // A provider drops an idle sync session after twice the timeout.
    private const int MaxSyncBackoff = 2;

    private readonly Dictionary<QuorumTimer, Round> _rounds = [];
    private readonly Dictionary<QuorumTimer, int> _backoff = [];

    public int Backoff(QuorumTimer timer) => _backoff.GetValueOrDefault(timer, 1);

    public void BackOff(QuorumTimer timer) =>
        _backoff[timer] = Math.Min(Backoff(timer) * 2, timer == QuorumTimer.Sync ? MaxSyncBackoff : MaxBackoff);

    public void ResetBackoff() => _backoff.Clear();

    public void Begin(QuorumTimer timer, TimeSpan due, int steps) => _rounds[timer] = new Round(due, steps, TimeSpan.Zero);

    /// <summary>Records that a member is or was stalled for this long. This extends the running rounds, but not later ones.</summary>
    public void NoteStall(TimeSpan length)
    {
        foreach (var (timer, round) in _rounds.ToList())
        {
            _rounds[timer] = round with { Stall = Durations.Clamp(length, round.Stall, SyncPings.MaxTimeout) };
        }
    }

    /// <summary>Returns the round's deadline, extended for latency and stalls, or zero if the timer does not belong to a round.</summary>
    public TimeSpan Deadline(QuorumTimer timer, TimeSpan latency) =>
        _rounds.TryGetValue(timer, out var round) ? round.Due + (Durations.Max(latency, round.Stall) * round.Steps) : TimeSpan.Zero;

    private readonly record struct Round(TimeSpan Due, int Steps, TimeSpan Stall);
}
