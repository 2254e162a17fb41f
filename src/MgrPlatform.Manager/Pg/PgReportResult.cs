namespace MgrPlatform.Manager.Pg;

/// <summary>How many PGs of an OSD's report were accepted and rejected.</summary>
/// <param name="Taken">PGs whose statistics are applied in the next step.</param>
/// <param name="Dropped">Rejected PGs: in an unknown pool, beyond the pool's PG count, outdated, or with another primary.</param>
public readonly record struct PgReportResult(int Taken, int Dropped)
{
    /// <summary>The reporter is not an OSD that is up: nothing was taken.</summary>
    public static readonly PgReportResult Refused = new(0, -1);

    public bool IsRefused => this == Refused;
}
