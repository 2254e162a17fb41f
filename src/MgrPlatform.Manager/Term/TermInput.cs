using MgrPlatform.Client.Monitors;

namespace MgrPlatform.Manager.Term;

/// <summary>An input to the active manager's loop.</summary>
internal closed record TermInput
{
    /// <summary>From now on the manager is active.</summary>
    public sealed record Begun : TermInput;

    public sealed record FromMonitor(MonitorEvent What) : TermInput;

    /// <summary>The daemon's options have changed.</summary>
    public sealed record OptionsChanged : TermInput;

    public sealed record AllOsdsReported : TermInput;

    public sealed record QueriesChanged : TermInput;

    public sealed record Tick : TermInput;

    /// <summary>The monitors' reply to a query for daemon metadata.</summary>
    /// <param name="Id">The one that was asked for; null for all of the kind.</param>
    public sealed record MetadataKnown(string Type, string? Id, ReadOnlyMemory<byte> Reply) : TermInput;
}
