using System.Collections.Concurrent;

namespace MgrPlatform.Manager.Server;

/// <summary>Allows a log message the first time, and again after a long interval. Bounded and thread-safe.</summary>
internal sealed class LogThrottle(TimeSpan silence, TimeProvider time)
{
    private const int Remembered = 10_000;

    private readonly ConcurrentDictionary<string, long> _lastLogged = new(StringComparer.Ordinal);

    public bool ShouldLog(string what)
    {
        var now = time.GetTimestamp();
        if (_lastLogged.TryGetValue(what, out var last) && time.GetElapsedTime(last, now) < silence)
        {
            return false;
        }

        if (_lastLogged.Count >= Remembered)
        {
            _lastLogged.Clear();
        }

        _lastLogged[what] = now;
        return true;
    }
}
