using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg;

/// <summary>
/// The time for one evaluation of the health checks and the digest. It tracks how long all of its results stay true, so that an unchanged
/// PG map is not evaluated again before a PG becomes stuck or a scrub overdue.
/// </summary>
public sealed class CheckClock(UTime now)
{
    private readonly long _now = now.ToNanoseconds();
    private long _validNanoseconds = long.MaxValue;

    /// <summary>Whether more than <paramref name="seconds"/> have passed since the stamp.</summary>
    public bool IsOlder(UTime stamp, double seconds)
    {
        var cutoff = Math.Max(0, _now - (long)(seconds * 1e9));
        var remaining = stamp.ToNanoseconds() - cutoff;
        if (remaining >= 0)
        {
            _validNanoseconds = Math.Min(_validNanoseconds, remaining);
        }

        return remaining < 0;
    }

    public long NanosecondsSince(UTime stamp)
    {
        _validNanoseconds = 0;
        return _now - stamp.ToNanoseconds();
    }

    /// <summary>Whether a clock at another time would have given the same results.</summary>
    public bool IsValidAt(UTime time) => time.ToNanoseconds() - _now is >= 0 and var elapsed && elapsed <= _validNanoseconds;
}
