using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The module's response to a <see cref="QueuedCall"/>, or why there is none.</summary>
internal readonly record struct CallOutcome(JsonElement Response, CommandResult? Failure = null)
{
    /// <summary>The module's handler threw an exception, and the failure's status is its stack trace.</summary>
    public bool HasThrown { get; init; }

    /// <summary>The body next to the response of a route, if any. The caller disposes it.</summary>
    public MessageBody? Body { get; init; }

    public static CallOutcome Failed(int errno, string status) => new(default, CommandResult.Failure(errno, status));
}
