namespace MgrPlatform.Modules.Features.Actions;

/// <summary>The librados keys of the runs whose key depends on the mode. A run keeps its key until it exits. Thread-safe.</summary>
internal sealed class RunLogins
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Module, int Run), RadosKey> _keys = [];

    /// <param name="choose">Called under the lock, so that a change of mode either applies here or finds this grant.</param>
    public RadosKey Grant(string module, int run, Func<RadosKey> choose)
    {
        lock (_lock)
        {
            _keys.TryAdd((module, run), choose());
            return _keys[(module, run)];
        }
    }

    public RadosKey? Find(string module, int run)
    {
        lock (_lock)
        {
            return _keys.TryGetValue((module, run), out var key) ? key : null;
        }
    }

    public bool HasRun(string module, bool canWrite)
    {
        lock (_lock)
        {
            return _keys.Any(login => login.Key.Module == module && (login.Value != RadosKey.Reader) == canWrite);
        }
    }

    public void Forget(string module, int run)
    {
        lock (_lock)
        {
            _keys.Remove((module, run));
        }
    }
}
