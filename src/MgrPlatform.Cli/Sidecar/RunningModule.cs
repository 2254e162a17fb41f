using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>A module that is enabled in a manager or a sidecar. Until that host has described it, it may have any state.</summary>
/// <param name="Host">For messages, such as "the manager".</param>
/// <param name="Program">What an operator types before one of its commands.</param>
internal sealed record RunningModule(
    string Host, string Program, Func<JsonObject, ReadOnlyMemory<byte>, CancellationToken, Task<CommandResult>> SendAsync)
{
    /// <summary>Whether it has jobs or stored values; null if that is unknown.</summary>
    public bool? HasState { get; init; }

    public bool MayHaveUnfinishedJobs { get; init; } = true;

    /// <summary>Whether it is known to handle commands now.</summary>
    public bool IsResponsive { get; init; }
}
