using System.Collections.Concurrent;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The callers of the commands in progress, so that a module can check its caller's other permissions.</summary>
internal sealed class CallerSessions
{
    private readonly ConcurrentDictionary<long, CommandRequest> _inFlight = new();
    private long _last;

    public long Open(CommandRequest request)
    {
        var id = Interlocked.Increment(ref _last);
        _inFlight[id] = request;
        return id;
    }

    public void Close(long id) => _inFlight.TryRemove(id, out _);

    public CommandRequest? Find(long id) => _inFlight.GetValueOrDefault(id);

    /// <summary>Oldest first.</summary>
    public IEnumerable<KeyValuePair<long, CommandRequest>> InProgress() => _inFlight.ToArray().OrderBy(static session => session.Key);
}
