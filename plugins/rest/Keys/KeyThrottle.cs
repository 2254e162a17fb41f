using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Limits the requests of one key for a module, so that it cannot starve other keys or the module's commands.</summary>
#pragma warning disable CA1001 // A SemaphoreSlim whose wait handle is never used holds no resources.
internal sealed class KeyThrottle(TimeProvider time)
#pragma warning restore CA1001
{
    public const int PerSecond = 50;
    public const int Burst = 100;
    public const int MaxInProgress = 16;

    // Routes share the module's queue with its commands. The key's other requests wait here, where they delay no other caller.
    public const int MaxInModule = 2;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _turns = new(MaxInModule);
    private double _allowance = Burst;
    private long _refilled = time.GetTimestamp();
    private int _inProgress;

    /// <summary>Counts the request until its response is complete.</summary>
    /// <exception cref="ProblemException">429: the key has exceeded a limit.</exception>
    public void Admit(HttpContext context)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            _allowance = Math.Min(Burst, _allowance + (time.GetElapsedTime(_refilled, now).TotalSeconds * PerSecond));
            _refilled = now;
            if (_allowance < 1 || _inProgress >= MaxInProgress)
            {
                context.Response.Headers.RetryAfter = "1";
                throw new ProblemException(
                    StatusCodes.Status429TooManyRequests,
                    $"a key for a module may send {PerSecond} requests per second, and {MaxInProgress} at a time; retry later");
            }

            _allowance--;
            _inProgress++;
        }

        context.Response.OnCompleted(LeaveAsync);
    }

    /// <summary>Makes a call to the module when it is this request's turn.</summary>
    public async Task<T> InTurnAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        await _turns.WaitAsync(cancellationToken);
        try
        {
            return await call();
        }
        finally
        {
            _turns.Release();
        }
    }

    private Task LeaveAsync()
    {
        lock (_gate)
        {
            _inProgress--;
        }

        return Task.CompletedTask;
    }
}
