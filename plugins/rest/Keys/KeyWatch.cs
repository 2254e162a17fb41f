using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Ends a request with a stream when its key is deleted or expires.</summary>
internal sealed class KeyWatch(HttpContext context, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Caller _caller = Caller.Of(context);
    private readonly Lock _lock = new();
    private ITimer? _timer;

    /// <summary>From now on, the key is also checked while no data moves.</summary>
    public void Start()
    {
        lock (_lock)
        {
            _timer ??= time.CreateTimer(_ => AbortIfRevoked(), null, Interval, Interval);
        }
    }

    /// <summary>Call it before data is passed on.</summary>
    /// <exception cref="OperationCanceledException">The key is no longer valid, and the request was aborted.</exception>
    public void Require()
    {
        if (AbortIfRevoked())
        {
            throw new OperationCanceledException("the API key was revoked");
        }
    }

    /// <summary>Waits for a check in progress, because the server reuses the context for the next request.</summary>
    public ValueTask DisposeAsync() => _timer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private bool AbortIfRevoked()
    {
        if (_caller.IsValid())
        {
            return false;
        }

        context.Abort();
        return true;
    }
}
