namespace MgrPlatform.Modules.Features.Actions;

/// <summary>Which key each unconfined run got for librados. A run keeps that key until it exits. Thread-safe.</summary>
internal sealed class RunLogins
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Module, int Run), bool> _hasHostKey = [];

    /// <param name="isObserved">Called under the lock, so that a change of mode either applies here or finds this grant.</param>
    public bool TryGrantHostKey(string module, int run, Func<bool> isObserved)
    {
        lock (_lock)
        {
            _hasHostKey.TryAdd((module, run), !isObserved());
            return _hasHostKey[(module, run)];
        }
    }

    public bool IsReader(string module, int run)
    {
        lock (_lock)
        {
            return _hasHostKey.TryGetValue((module, run), out var hasHostKey) && !hasHostKey;
        }
    }

    public bool HasRun(string module, bool withHostKey)
    {
        lock (_lock)
        {
            return _hasHostKey.Any(login => login.Key.Module == module && login.Value == withHostKey);
        }
    }

    public void Forget(string module, int run)
    {
        lock (_lock)
        {
            _hasHostKey.Remove((module, run));
        }
    }
}
