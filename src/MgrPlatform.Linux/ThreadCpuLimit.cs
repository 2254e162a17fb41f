using System.Globalization;

namespace MgrPlatform.Linux;

/// <summary>
/// Cancels a token when the thread that created it has used an amount of CPU time. Time that the thread spends waiting for a CPU does
/// not count, so a busy machine does not fail cheap work. Without <c>/proc</c> it counts elapsed time.
/// </summary>
public sealed class ThreadCpuLimit : IDisposable
{
    private const int MillisecondsPerTick = 10;

    // The positions of utime and stime after the thread's name in its stat file.
    private const int UserTicks = 11;
    private const int SystemTicks = 12;

    private readonly string? _thread = new DirectoryInfo("/proc/thread-self").LinkTarget;
    private readonly CancellationTokenSource _exceeded = new();
    private readonly Lock _lock = new();
    private readonly TimeSpan? _end;
    private readonly Timer _timer;
    private bool _isDisposed;

    public ThreadCpuLimit(TimeSpan limit)
    {
        _end = ReadCpuTime() + limit;
        lock (_lock)
        {
            _timer = new Timer(_ => Check(), null, limit, Timeout.InfiniteTimeSpan);
        }
    }

    public CancellationToken Token => _exceeded.Token;

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer.Dispose();
            _exceeded.Dispose();
        }
    }

    private void Check()
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            if (_end - ReadCpuTime() is { Ticks: > 0 } left)
            {
                _timer.Change(left, Timeout.InfiniteTimeSpan);
            }
            else
            {
                _exceeded.Cancel();
            }
        }
    }

    private TimeSpan? ReadCpuTime()
    {
        if (_thread is null)
        {
            return null;
        }

        try
        {
            var stat = File.ReadAllText($"/proc/{_thread}/stat");
            var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            long Ticks(int field) => long.Parse(fields[field], CultureInfo.InvariantCulture);
            return TimeSpan.FromMilliseconds(MillisecondsPerTick * (Ticks(UserTicks) + Ticks(SystemTicks)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
