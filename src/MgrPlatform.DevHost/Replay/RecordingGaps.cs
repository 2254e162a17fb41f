using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Snapshots;

namespace MgrPlatform.DevHost.Replay;

/// <summary>
/// Decides whether a read that a recording lacks may be simulated. Format 1 could not hold many reads, and a past incident cannot be
/// recorded again. Thread-safe.
/// </summary>
internal sealed class RecordingGaps(ClusterSnapshot? snapshot, Action<string>? warn)
{
    private const int MaxWarnings = 100;

    private readonly ConcurrentDictionary<string, bool> _warned = new(StringComparer.Ordinal);

    /// <summary>Warns once for each read that it allows.</summary>
    public bool AllowSimulation(string read)
    {
        if (snapshot is not { RepliesFormat: 1 })
        {
            return false;
        }

        if (_warned.Count < MaxWarnings && _warned.TryAdd(read, true))
        {
            warn?.Invoke(ControlCharacters.Replace($"this recording of format 1 lacks '{read}', so the module may get simulated values"));
        }

        return true;
    }
}
