using System.Collections.Concurrent;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// Limits the number of queued PG reports, so that monitor updates always fit in the queue. An OSD that floods the manager is throttled
/// without delaying other OSDs. Thread-safe.
/// </summary>
internal sealed class StatsRoom : IDisposable
{
    /// <summary>The limit for all OSDs together.</summary>
    public const int Limit = 1024;

    /// <summary>The limit for one OSD.</summary>
    public const int LimitOfOne = 2;

    private readonly SemaphoreSlim _all = new(Limit);
    private readonly ConcurrentDictionary<int, SemaphoreSlim> _byOsd = new();

    public async ValueTask EnterAsync(int osd, CancellationToken cancellationToken)
    {
        var own = _byOsd.GetOrAdd(osd, static _ => new SemaphoreSlim(LimitOfOne));
        await own.WaitAsync(cancellationToken);
        try
        {
            await _all.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            own.Release();
            throw;
        }
    }

    /// <summary>For each that entered.</summary>
    public void Leave(int osd)
    {
        _all.Release();
        _byOsd[osd].Release();
    }

    public void Dispose()
    {
        _all.Dispose();
        foreach (var own in _byOsd.Values)
        {
            own.Dispose();
        }
    }
}
