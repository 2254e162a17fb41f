using System.Collections.Concurrent;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>The callers of the commands in progress, so that a module can check its caller's other permissions.</summary>
internal sealed class CallerSessions
{
    private readonly ConcurrentDictionary<long, CommandRequest> _underWay = new();
    private long _last;

    public long Open(CommandRequest request)
    {
        var id = Interlocked.Increment(ref _last);
        _underWay[id] = request;
        return id;
    }

    public void Close(long id) => _underWay.TryRemove(id, out _);

    public CommandRequest? Find(long id) => _underWay.GetValueOrDefault(id);

    /// <summary>Oldest first.</summary>
    public IEnumerable<KeyValuePair<long, CommandRequest>> InProgress() => _underWay.ToArray().OrderBy(static session => session.Key);
}
