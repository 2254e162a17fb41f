using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>Tells the files that a runner has left in its message directory from the messages in transit. For one caller.</summary>
internal sealed class LeftoverMessages(RpcLimits limits)
{
    /// <summary>A file's own times are of no use, because they change while a module appends to it.</summary>
    private Dictionary<string, TimeSpan> _firstSeen = [];

    /// <returns>The bytes of the files that are too old to be in transit, and of the newer ones above what can be in transit.</returns>
    public long Count(IEnumerable<(string Path, long Bytes)> files, TimeSpan now)
    {
        Dictionary<string, TimeSpan> seen = [];
        var old = 0L;
        var recent = 0L;
        foreach (var (path, bytes) in files)
        {
            seen[path] = _firstSeen.GetValueOrDefault(path, now);
            if (now - seen[path] >= limits.TransitTime)
            {
                old += bytes;
            }
            else
            {
                recent += bytes;
            }
        }

        _firstSeen = seen;
        return old + Math.Max(0, recent - limits.TransitBytes);
    }
}
