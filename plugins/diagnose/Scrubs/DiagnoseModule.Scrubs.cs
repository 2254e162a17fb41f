using MgrPlatform.Plugins.Diagnose.Scrubs;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

public sealed partial class DiagnoseModule
{
    private SharedRun<List<PoolRate>>? _scrubRates;

    [ModuleCommand("diagnose scrub-rates", Permission = "r", Description = "Show each pool's scrub rates, late PGs and catch-up date")]
    public async Task<ResultTable> ScrubRatesAsync(CancellationToken cancellationToken)
    {
        var run = LazyInitializer.EnsureInitialized(ref _scrubRates, () => new(ComputeScrubRatesAsync));

        // A shallow scrub reads no object data.
        static long? Bytes(PoolRate rate, double? pgs) => rate.Kind == ScrubKind.Deep ? (long?)(pgs * rate.BytesPerPg) : null;
        static double? Rounded(double? pgs) => pgs is { } known ? Math.Round(known, 1) : null;

        return ResultTable.Of(await run.RunAsync(cancellationToken))
            .Text("pool", static rate => rate.Pool)
            .Text("kind", static rate => rate.Kind.Name)
            .Number("late", static rate => rate.Late)
            .Number("required_pgs_per_day", static rate => Rounded(rate.RequiredPgsPerDay), "NEEDS PGS/D")
            .Number("achieved_pgs_per_day", static rate => Rounded(rate.AchievedPgsPerDay), "GETS PGS/D")
            .Bytes("required_bytes_per_day", static rate => Bytes(rate, rate.RequiredPgsPerDay), "NEEDS/D")
            .Bytes("achieved_bytes_per_day", static rate => Bytes(rate, rate.AchievedPgsPerDay), "GETS/D")
            .Time("catch_up", static rate => rate.CatchUp, "CATCH-UP")
            .Text("blocker", static rate => rate.Blockers);
    }

    private async Task<List<PoolRate>> ComputeScrubRatesAsync(CancellationToken cancellationToken)
    {
        ScrubState state;
        try
        {
            state = await ScrubReader.ReadAsync(new ClusterData(Host, cancellationToken));
        }
        catch (MissingDataException error)
        {
            throw new CommandException(ErrorCode.TryAgain, $"cannot compute the scrub rates: {error.Message}");
        }

        return
        [
            .. ScrubReport.Of(state, ScrubKind.All).Backlogs.Select(backlog => new PoolRate(
                backlog.Pool.Name,
                backlog.Kind,
                backlog.Late.Count,
                backlog.RequiredPgsPerDay,
                backlog.AchievedPgsPerDay,
                backlog.BytesPerPg,
                backlog.Late.Count > 0 && backlog.Forecast() is { } seconds ? state.Now.AddSeconds(seconds) : null,
                string.Join(' ', backlog.Blockers.Distinct()))),
        ];
    }

    /// <summary>A row of the table. Unlike a <see cref="Backlog"/>, it is immutable and keeps no PGs, so callers can share it.</summary>
    private sealed record PoolRate(
        string Pool,
        ScrubKind Kind,
        int Late,
        double? RequiredPgsPerDay,
        double? AchievedPgsPerDay,
        double BytesPerPg,
        DateTimeOffset? CatchUp,
        string Blockers);
}
