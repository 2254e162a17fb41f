using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>Counts and logs each failure of a run's handlers, and makes it the module's last error. Thread-safe.</summary>
internal sealed class HandlerFailures(ModuleAccount account, ModuleLog log, TimeProvider time)
{
    /// <summary>A handler's failures are logged up to this many at once, and then one per minute.</summary>
    public const int LoggedBurst = 10;

    private const double LoggedPerSecond = 1.0 / 60;
    private const int MaxErrorLength = 1000;

    // The caller chooses the name of a remote method. Handlers beyond this number share one limit.
    private const int MaxHandlers = 1000;

    private readonly Dictionary<HandlerName, LogLimit> _limits = [];

    /// <summary>The handler has thrown an exception, has returned an invalid result, or its process has exited.</summary>
    /// <param name="trace">It is logged instead of the message, because it contains the message.</param>
    public void Report(HandlerName handler, string message, string? trace = null)
    {
        account.CountFailure(Shorten($"{handler.Label}: {message}"), time.GetUtcNow(), handler.IsRequest);

        // Python names the exception at the end of its trace, which the log cuts off if it is long.
        var details = trace?.Length > ModuleLog.LineLength / 2 ? $"{Shorten(message)}\n{trace}" : trace;
        Log(handler, $"the {handler} failed: {(details is { Length: > 0 } ? details : message)}");
    }

    /// <param name="text">The whole error message.</param>
    public void ReportTimeout(HandlerName handler, string text)
    {
        account.CountTimeout(Shorten(text), time.GetUtcNow(), handler.IsRequest);
        Log(handler, text);
    }

    // Masked first, because a secret that is cut in two would not be recognized.
    private string Shorten(string text) => ModuleText.Cut(log.Mask(text), MaxErrorLength);

    /// <summary>A caller that repeats a failing request must not displace the rest of the log.</summary>
    private void Log(HandlerName handler, string text)
    {
        handler = handler with { Requested = null }; // Otherwise each path that a client invents would have a limit of its own.
        lock (_limits)
        {
            var key = _limits.Count < MaxHandlers || _limits.ContainsKey(handler) ? handler : default;
            if (!_limits.TryGetValue(key, out var limit))
            {
                _limits[key] = limit = new LogLimit(new TokenBucket(LoggedBurst, LoggedPerSecond, time));
            }

            if (!limit.Bucket.TryTake(1))
            {
                if (limit.Omitted++ == 0)
                {
                    Warn($"the {handler} keeps failing; all failures are counted, but only one per minute is logged");
                }

                return;
            }

            if (limit.Omitted > 0)
            {
                Warn($"{limit.Omitted} failures of the {handler} were not logged");
                limit.Omitted = 0;
            }
        }

        log.Write(LogLevel.Error, ModuleLog.HostSource, text);
    }

    private void Warn(string text) => log.Write(LogLevel.Warning, ModuleLog.HostSource, text);

    private sealed record LogLimit(TokenBucket Bucket)
    {
        public long Omitted { get; set; }
    }
}
