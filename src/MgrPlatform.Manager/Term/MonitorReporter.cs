using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Digest;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>Sends the active manager's reports to the monitors: the PG digest, health, services and progress.</summary>
internal sealed partial class MonitorReporter(
    MonitorClient monitors, ManagerBackend backend, ClusterState state, DaemonStateIndex daemons, ServiceRegistry services, ILogger logger)
{
    private readonly MapLog _mapLog = new(line => backend.WriteClusterLog(new ClusterLogEntry("cluster", "debug", line)));
    private PgEvaluation? _evaluation;
    private string _heldBack = ""; // Why the last report to the monitors was not sent.

    /// <inheritdoc cref="Settings.ManagerOptions.PgClock"/>
    public Func<DateTimeOffset>? PgClock { get; init; }

    public async Task ReportAsync(PgMapSnapshot map, DateTimeOffset now)
    {
        if (!map.IsReady)
        {
            return; // The monitors keep what the manager before us told until we know better.
        }

        backend.Health.Set("daemons", DaemonHealth.Checks(daemons.HealthMetrics()));
        var health = new PgHealthOptions(state.Config) { Release = state.Release };
        _evaluation = PgEvaluation.Of(map, state.MonitorRelease, health, UTime.From(PgClock?.Invoke() ?? now), _evaluation);
        if (_evaluation.Problem is { } problem)
        {
            HoldBack(problem);
            return;
        }

        var report = ReportBuilder.Build(
            monitors.GlobalId,
            backend.Health.All,
            _evaluation.Checks,
            services.Next(UnixSeconds.Of(now)),
            backend.Progress.ToWire(now),
            _evaluation.Digest,
            out problem);
        if (problem.Length > 0)
        {
            HoldBack(problem);
            return;
        }

        _heldBack = "";
        await monitors.SendLatestAsync(report); // Also if unchanged: monitors do not acknowledge it, and an election can lose it.
        _mapLog.Follow(map);
    }

    private void HoldBack(string problem)
    {
        if (problem != _heldBack)
        {
            _heldBack = problem; // Every two seconds, most likely, until what causes it is gone.
            ReportHeldBack(logger, problem);
        }
    }

    [LoggerMessage(
        EventId = 3303,
        Level = LogLevel.Error,
        Message = "The report to the monitors was not sent because it failed the encode/decode check: {Problem}")]
    private static partial void ReportHeldBack(ILogger logger, string problem);
}
