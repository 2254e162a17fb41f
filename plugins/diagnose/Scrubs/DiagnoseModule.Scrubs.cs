using MgrPlatform.Plugins.Diagnose.Scrubs;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

public sealed partial class DiagnoseModule
{
    [ModuleCommand("diagnose scrub-rates", Permission = "r", Description = "Show each pool's scrub rates, late PGs and catch-up date")]
    public async Task<ResultTable> ScrubRatesAsync(CancellationToken cancellationToken)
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

        DateTimeOffset? CatchUp(Backlog backlog) =>
            backlog.Late.Count > 0 && backlog.Forecast() is { } seconds ? state.Now.AddSeconds(seconds) : null;

        // A shallow scrub reads no object data.
        static long? Bytes(Backlog backlog, double? pgs) => backlog.Kind == ScrubKind.Deep ? (long?)(pgs * backlog.BytesPerPg) : null;
        static double? Rounded(double? pgs) => pgs is { } known ? Math.Round(known, 1) : null;

        return ResultTable.Of(ScrubReport.Of(state, ScrubKind.All).Backlogs)
            .Text("pool", static backlog => backlog.Pool.Name)
            .Text("kind", static backlog => backlog.Kind.Name)
            .Number("late", static backlog => backlog.Late.Count)
            .Number("required_pgs_per_day", static backlog => Rounded(backlog.RequiredPgsPerDay), "NEEDS PGS/D")
            .Number("achieved_pgs_per_day", static backlog => Rounded(backlog.AchievedPgsPerDay), "GETS PGS/D")
            .Bytes("required_bytes_per_day", static backlog => Bytes(backlog, backlog.RequiredPgsPerDay), "NEEDS/D")
            .Bytes("achieved_bytes_per_day", static backlog => Bytes(backlog, backlog.AchievedPgsPerDay), "GETS/D")
            .Time("catch_up", CatchUp, "CATCH-UP")
            .Text("blocker", static backlog => string.Join(' ', backlog.Blockers.Distinct()));
    }
}
