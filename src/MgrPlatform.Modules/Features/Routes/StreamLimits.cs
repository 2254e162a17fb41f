using System.Runtime.CompilerServices;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>
/// Limits the open streams, and the large responses that wait for their clients. No client can use up a shared limit alone. Thread-safe.
/// </summary>
internal sealed class StreamLimits
{
    public const int MaxPerClient = 64;
    public const int MaxPerModule = 256;

    // Half of the requests that rest has in progress, so that streams leave room for the others.
    private const int MaxInTotal = 1024;
    private const long MaxWaitingBytesPerClient = 512 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _ofClients = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _ofModules = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _waitingBytes = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<RouteDeclaration, Func<ForwardedRequest, RouteReply?>> _checks = [];
    private int _total;

    /// <summary>Notes the limit that a response of the route has counted against.</summary>
    public void Remember(RouteDeclaration route, Func<ForwardedRequest, RouteReply?> check) => _checks.AddOrUpdate(route, check);

    /// <summary>The response for a request that is known to exceed a limit before its handler runs, or null.</summary>
    public RouteReply? RefuseEarly(RouteDeclaration route, ForwardedRequest request, bool takesStream) =>
        takesStream ? RefuseStream(request)
        : request.Method is not ("GET" or "HEAD") && _checks.TryGetValue(route, out var check) ? check(request)
        : null;

    /// <summary>The response for a request whose stream would exceed a limit, or null.</summary>
    public RouteReply? RefuseStream(ForwardedRequest request)
    {
        lock (_lock)
        {
            return _ofClients.GetValueOrDefault(request.Client) >= MaxPerClient
                ? RouteProblems.RetryLater(429, $"an API key may have {MaxPerClient} open streams")
                : _ofModules.GetValueOrDefault(request.Module) >= MaxPerModule || _total >= MaxInTotal
                ? RouteProblems.RetryLater(503, $"too many streams are open (at most {MaxPerModule} per module and {MaxInTotal} in total)")
                : null;
        }
    }

    /// <summary>The same for a large response that its handler returns whole.</summary>
    public RouteReply? RefuseLargeResponse(ForwardedRequest request)
    {
        lock (_lock)
        {
            return _waitingBytes.GetValueOrDefault(request.Client) >= MaxWaitingBytesPerClient
                ? RouteProblems.RetryLater(429, $"{MaxWaitingBytesPerClient >> 20} MiB of responses are waiting for this API key's clients")
                : null;
        }
    }

    /// <returns>Call it once, when the stream is over.</returns>
    public Action AddStream(ForwardedRequest request) => Count(sign =>
    {
        _total += sign;
        Change(_ofClients, request.Client, sign);
        Change(_ofModules, request.Module, sign);
    });

    /// <inheritdoc cref="AddStream"/>
    public Action AddLargeResponse(ForwardedRequest request, long length) =>
        Count(sign => Change(_waitingBytes, request.Client, sign * length));

    // Unused names must not accumulate.
    private static void Change(Dictionary<string, long> counts, string name, long change)
    {
        if ((counts[name] = counts.GetValueOrDefault(name) + change) == 0)
        {
            counts.Remove(name);
        }
    }

    private Action Count(Action<int> change)
    {
        void Apply(int sign)
        {
            lock (_lock)
            {
                change(sign);
            }
        }

        Apply(1);
        return () => Apply(-1);
    }
}
