namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>Counts a module's failures in the window that ends with the last one.</summary>
internal sealed class RecentFailures(TimeSpan window)
{
    private readonly Queue<TimeSpan> _times = new();

    public int Count => _times.Count;

    public void Clear() => _times.Clear();

    public void Add(TimeSpan now)
    {
        while (_times.Count > 0 && now - _times.Peek() > window)
        {
            _times.Dequeue();
        }

        _times.Enqueue(now);
    }
}
