namespace MgrPlatform.Manager.Daemons;

/// <summary>The result of processing a daemon's message.</summary>
/// <param name="Refusal">Null, or why the report was rejected, in which case the connection must be closed.</param>
/// <param name="SchemaChanged">It declared counters.</param>
public readonly record struct ReportOutcome(string? Refusal, bool SchemaChanged = false)
{
    public bool IsAccepted => Refusal is null;
}
