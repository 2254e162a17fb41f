using System.Text.Json;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>
/// Lets requests to fast routes wait in the runner instead of in the host. A Python module handles one at a time, and a round trip for
/// each would cost several times as much as its handler. The runner returns a request that it cannot start soon. Thread-safe.
/// </summary>
internal sealed class RoutePipeline(TimeProvider time)
{
    public const int MaxRequests = 64;
    public const int StartWithinMs = 100;

    /// <summary>Two responses within this time show that the routes are fast. That evidence lasts for the same time.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);

    private readonly Lock _lock = new();
    private long? _lastResponse;
    private bool _isFast;
    private int _requests;

    public static bool WasReturned(JsonElement response) =>
        response.ValueKind == JsonValueKind.Object && response.TryGetProperty("not_started", out var flag)
        && flag.ValueKind == JsonValueKind.True;

    public void NoteResponse()
    {
        lock (_lock)
        {
            (_isFast, _lastResponse) = (IsRecent(), time.GetTimestamp());
        }
    }

    /// <summary>If it returns true, call <see cref="Leave"/> when the runner has responded.</summary>
    public bool TryEnter()
    {
        lock (_lock)
        {
            var enters = _isFast && _requests < MaxRequests && IsRecent();
            _requests += enters ? 1 : 0;
            return enters;
        }
    }

    public void Leave()
    {
        lock (_lock)
        {
            _requests--;
        }
    }

    private bool IsRecent() => _lastResponse is { } last && time.GetElapsedTime(last) < Interval;
}
