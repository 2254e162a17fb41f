using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Cancels the preparation of a command when its client disconnects.</summary>
internal sealed class ClientWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly CommandRequest _request;
    private readonly CancellationTokenSource _source;
    private readonly ITimer _timer;

    public ClientWatch(CommandRequest request, TimeProvider time, CancellationToken cancellationToken)
    {
        _request = request;
        _source = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _timer = time.CreateTimer(_ => Check(), null, Interval, Interval);
    }

    public string Entity => _request.Caller.Entity;

    /// <summary>For downloads and waits. A change that has begun must not use it, so that it is never left half done.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Call it just before the first change.</summary>
    public void ThrowIfGone()
    {
        Check();
        Token.ThrowIfCancellationRequested();
    }

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        _source.Dispose();
    }

    private void Check()
    {
        if (_request.HasClientGone())
        {
            _source.Cancel();
        }
    }
}
