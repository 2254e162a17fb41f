using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Runtimes;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The module's response to a <see cref="QueuedCall"/>, or why there is none.</summary>
internal readonly record struct CallOutcome(JsonElement Response, CommandResult? Failure = null)
{
    /// <summary>The module's handler threw an exception, and the failure's status is its stack trace.</summary>
    public bool HasThrown { get; init; }

    /// <inheritdoc cref="RunnerCall.ReleaseReply"/>
    public Action? Release { get; init; }

    public static CallOutcome Failed(int errno, string status) => new(default, CommandResult.Failure(errno, status));
}
