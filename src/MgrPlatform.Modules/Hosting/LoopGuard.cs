using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Backend;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Hosting;

/// <summary>
/// Runs the steps of the host's loop, and raises a health check for one that fails or does not return. The other steps keep running after
/// a failure: the steps read stored data and declarations, which are the same on every manager, so a failover would not help.
/// </summary>
internal sealed partial class LoopGuard : IDisposable
{
    public const string Code = "MGR_MODULE_HOST";

    private const string TurnName = "loop";

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, string> _problems = new(StringComparer.Ordinal);
    private readonly IModuleBackend _backend;
    private readonly ILogger _logger;
    private readonly StallTimer _timer;
    private string? _stalled;

    /// <param name="onStall">Gets the step's name every few seconds, for as long as it is stalled.</param>
    public LoopGuard(IModuleBackend backend, TimeProvider time, ILogger logger, Action<string> onStall)
    {
        _backend = backend;
        _logger = logger;
        _timer = new StallTimer(time, step =>
        {
            onStall(step); // First, because the backend may be what is blocked.
            ShowStall();
        });
    }

    /// <summary>Until <see cref="EndTurn"/>, the work between the steps can stall too.</summary>
    public void BeginTurn() => _timer.SetStep(TurnName);

    public void EndTurn()
    {
        _timer.SetStep(null);
        ShowStall();
    }

    public void Run(string name, Action step)
    {
        var outer = _timer.SetStep(name);
        Exception? failure = null;
        try
        {
            step();
        }
        catch (Exception error)
        {
            failure = error;
        }

        _timer.SetStep(outer);
        ShowStall();
        lock (_lock)
        {
            SetProblem(name, failure is null ? null : $"fails with {failure.GetType().Name}; see the manager's log", failure);
        }
    }

    public void Dispose() => _timer.Dispose();

    private void ShowStall()
    {
        lock (_lock)
        {
            var step = _timer.StalledStep;
            if (step == _stalled)
            {
                return;
            }

            if (_stalled is not null)
            {
                SetProblem(_stalled, null, null);
            }

            _stalled = step;
            if (step is not null)
            {
                SetProblem(step, $"has not returned for {StallTimer.StallSeconds} s, so modules are not supervised; see the log", null);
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
