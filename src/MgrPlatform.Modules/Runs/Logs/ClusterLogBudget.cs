using System.Text;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Runs.Logs;

/// <summary>Limits the rate at which one module writes to the cluster log, over all its runs. Safe from any thread.</summary>
internal sealed class ClusterLogBudget(string module, TimeProvider time)
{
    public const int BurstBytes = 1 << 20;
    public const int BytesPerSecond = 64 << 10;

    /// <summary>Charged for each line in addition to its text, so that short lines are limited too.</summary>
    public const int BytesPerLine = 256;

    /// <summary>Bounds the wait of a throttled call at 8 s.</summary>
    private const int CreditBytes = 8 * BytesPerSecond;

    private static readonly TimeSpan WarningDuration = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly TokenBucket _bucket = new(BurstBytes, BytesPerSecond, time);
    private long? _exceededAt;

    /// <summary>A line was throttled or dropped within the last minute.</summary>
    public bool IsExceeded
    {
        get
        {
            lock (_lock)
            {
                return _exceededAt is { } at && time.GetElapsedTime(at) < WarningDuration;
            }
        }
    }

    /// <summary>For a writer that cannot wait.</summary>
    public void WriteOrDrop(IModuleBackend backend, ClusterLogEntry entry) => Write(backend, entry, credit: 0);

    /// <returns>How long the writer must wait before it continues; null if it is too far ahead, and the line was not written.</returns>
    public TimeSpan? WriteThrottled(IModuleBackend backend, ClusterLogEntry entry) => Write(backend, entry, CreditBytes);

    private TimeSpan? Write(IModuleBackend backend, ClusterLogEntry entry, int credit)
    {
        TimeSpan? delay;
        lock (_lock)
        {
            delay = _bucket.TryTake(Encoding.UTF8.GetByteCount(entry.Message) + BytesPerLine, credit) ? _bucket.Debt : null;
            if (delay != TimeSpan.Zero)
            {
                _exceededAt = time.GetTimestamp();
            }
        }

        if (delay is not null)
        {
            backend.WriteClusterLog(entry with { Module = module });
        }

        return delay;
    }
}
