namespace MgrPlatform.Modules.Runs.Logs;

/// <summary>A rate limit that allows a burst after a quiet time. The caller synchronizes.</summary>
internal sealed class TokenBucket(int burst, double perSecond, TimeProvider time)
{
    private double _used;
    private long _refilled = time.GetTimestamp();

    /// <summary>How long it takes to repay the credit that was in use after the last <see cref="TryTake"/>.</summary>
    public TimeSpan Debt => TimeSpan.FromSeconds(Math.Max(0, _used - burst) / perSecond);

    /// <param name="credit">How far the bucket may be overdrawn.</param>
    public bool TryTake(int tokens, int credit = 0)
    {
        var now = time.GetTimestamp();
        _used = Math.Max(0, _used - (time.GetElapsedTime(_refilled, now).TotalSeconds * perSecond));
        _refilled = now;
        if (_used + tokens > burst + credit)
        {
            return false;
        }

        _used += tokens;
        return true;
    }
}
