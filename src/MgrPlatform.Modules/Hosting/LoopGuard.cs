using System.Collections.Immutable;
using MgrPlatform.Modules.Backend;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Hosting;

/// <summary>
/// Runs the steps of the host's loop, and raises a health check for one that fails or does not return. The steps read stored data and
/// declarations, which are the same on every manager, so a failover would not help. The other steps keep running after a failure.
/// </summary>
internal sealed partial class LoopGuard : IDisposable
{
    public const string Code = "MGR_MODULE_HOST";
    public const int StallSeconds = 60;

    private const int CheckSeconds = 5;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, string> _problems = new(StringComparer.Ordinal);
    private readonly IModuleBackend _backend;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private string? _step;
    private int _seconds;

    public LoopGuard(IModuleBackend backend, TimeProvider time, ILogger logger)
    {
        (_backend, _logger) = (backend, logger);
        _timer = time.CreateTimer(_ => CheckForStall(), null, TimeSpan.FromSeconds(CheckSeconds), TimeSpan.FromSeconds(CheckSeconds));
    }

    public void Run(string name, Action step)
    {
        lock (_lock)
        {
            (_step, _seconds) = (name, 0);
        }

        Exception? failure = null;
        try
        {
            step();
        }
        catch (Exception error)
        {
            failure = error;
        }

        lock (_lock)
        {
            _step = null;
            SetProblem(name, failure is null ? null : $"fails with {failure.GetType().Name}; see the manager's log", failure);
        }
    }

    public void Dispose() => _timer.Dispose();

    // It counts ticks and not the clock, so that a pause of the whole process is not a stall.
    private void CheckForStall()
    {
        lock (_lock)
        {
            if (_step is not null && (_seconds += CheckSeconds) >= StallSeconds)
            {
                SetProblem(_step, $"has not returned for {StallSeconds} s, so modules are not supervised; restart the manager", null);
            }
        }
    }

    private void SetProblem(string step, string? problem, Exception? error)
    {
        if (_problems.GetValueOrDefault(step) == problem)
        {
            return;
        }

        _problems.Remove(step);
        if (problem is not null)
        {
            _problems[step] = problem;
            StepFailed(_logger, error, step, problem);
        }

        ImmutableArray<string> lines = [.. _problems.Select(static pair => $"The module host's step '{pair.Key}' {pair.Value}")];
        var checks = ImmutableSortedDictionary<string, HealthCheck>.Empty;
        checks = lines.IsEmpty ? checks : checks.Add(Code, new HealthCheck(HealthSeverity.Error, lines[0], lines.Length, lines));
        _backend.SetHealthChecks(".loop", checks);
    }

    [LoggerMessage(EventId = 4091, Level = LogLevel.Error, Message = "The module host's step '{Step}' {Problem}")]
    private static partial void StepFailed(ILogger logger, Exception? error, string step, string problem);
}
