using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>Limits the requests of one key for a module, so that it cannot starve other keys or the module's commands.</summary>
#pragma warning disable CA1001 // Limiters without a timer hold no resources.
internal sealed class KeyThrottle
#pragma warning restore CA1001
{
    public const int PerSecond = 50;
    public const int Burst = 100;
    public const int MaxInProgress = 16;

    // Routes share the module's queue with its commands. The key's other requests wait here, where they delay no other caller.
    public const int MaxInModule = 2;

    private readonly ConcurrencyLimiter _inProgress = new(new() { PermitLimit = MaxInProgress });
    private readonly ConcurrencyLimiter _turns = new(new() { PermitLimit = MaxInModule, QueueLimit = int.MaxValue });

    // Requests refill the bucket, so that an idle key needs no timer.
    private readonly TokenBucketRateLimiter _rate = new(new()
    {
        TokenLimit = Burst, TokensPerPeriod = 1, ReplenishmentPeriod = TimeSpan.FromSeconds(1) / PerSecond, AutoReplenishment = false,
    });

    /// <summary>Counts the request until its response is complete.</summary>
    /// <exception cref="ProblemException">429: the key has exceeded a limit.</exception>
    public void Admit(HttpContext context)
    {
        _rate.TryReplenish();
        var place = _inProgress.AttemptAcquire();
        if (!place.IsAcquired || !_rate.AttemptAcquire().IsAcquired)
        {
            place.Dispose();
            context.Response.Headers.RetryAfter = "1";
            throw new ProblemException(
                StatusCodes.Status429TooManyRequests,
                $"a key for a module may send {PerSecond} requests per second, and {MaxInProgress} at a time; retry later");
        }

        context.Features.Set(place);
        context.Response.RegisterForDispose(place);
    }

    /// <summary>Stops counting a request whose response is a stream, because the manager has a limit for those.</summary>
    public static void LeavePlace(HttpContext context) => context.Features.Get<RateLimitLease>()?.Dispose();

    public Turn CreateTurn() => new(_turns);

    /// <summary>One request's right to occupy the module. Thread-safe.</summary>
    internal sealed class Turn(ConcurrencyLimiter turns) : IDisposable
    {
        private RateLimitLease? _lease;
        private volatile bool _isOver;

        public async Task TakeAsync(CancellationToken cancellationToken)
        {
            Interlocked.Exchange(ref _lease, await turns.AcquireAsync(1, cancellationToken))?.Dispose();
            if (_isOver)
            {
                Release();
            }
        }

        public void Release() => Interlocked.Exchange(ref _lease, null)?.Dispose();

        public void Dispose()
        {
            _isOver = true;
            Release();
        }
    }
}
