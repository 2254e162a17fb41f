using System.Threading.Channels;
using MgrPlatform.Plugins.Rest.Keys;

namespace MgrPlatform.Plugins.Rest.Events;

/// <summary>One client's queue of events.</summary>
internal sealed class EventListener : IDisposable
{
    private readonly Channel<string> _events;
    private readonly HashSet<string> _types;
    private readonly Action<EventListener> _forget;
    private long _dropped;

    /// <param name="types">The types of events that the client wants; empty for all.</param>
    public EventListener(Caller caller, HashSet<string> types, int maxWaiting, Action<EventListener> forget)
    {
        (Caller, _types, _forget) = (caller, types, forget);
        var options = new BoundedChannelOptions(maxWaiting) { SingleReader = true, FullMode = BoundedChannelFullMode.DropOldest };
        _events = Channel.CreateBounded<string>(options, _ => Interlocked.Increment(ref _dropped));
    }

    public Caller Caller { get; }

    /// <summary>False once the caller has lost access.</summary>
    public bool IsOpen => !_events.Reader.Completion.IsCompleted && Caller.IsValid();

    public void Offer(string type, string text)
    {
        if (_types.Count == 0 || _types.Contains(type))
        {
            _events.Writer.TryWrite(text);
        }
    }

    /// <summary>Waits until there is an event to send. Returns false on timeout, or if the listener is disposed.</summary>
    public async Task<bool> WaitAsync(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await _events.Reader.WaitToReadAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    public bool TryTake(out string text)
    {
        if (Interlocked.Exchange(ref _dropped, 0) is > 0 and var dropped)
        {
            text = $"event: dropped\ndata: {{\"count\":{dropped}}}\n\n";
            return true;
        }

        return _events.Reader.TryRead(out text!);
    }

    public void Dispose()
    {
        _events.Writer.TryComplete();
        _forget(this);
    }
}
