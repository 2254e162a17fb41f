using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>Handles the requests and notifications that arrive on a connection.</summary>
public interface IRpcHandler
{
    /// <summary>Handles a request.</summary>
    /// <exception cref="PluginSdk.ModuleCallException">The call is refused or failed; its errno and message form the response.</exception>
    ValueTask<RpcReply> CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken);

    /// <summary>Handles a request that came in a frame.</summary>
    internal ValueTask<RpcReply> CallAsync(string method, JsonElement parameters, MessageBody body, CancellationToken cancellationToken) =>
        throw new PluginSdk.ModuleCallException(-Errno.Invalid, $"'{method}' cannot have a body");

    /// <summary>Takes a notification. Must not block.</summary>
    void Notify(string method, JsonElement parameters);

    /// <summary>The result or error of a request is queued: whatever is sent from now on arrives after it. Must not block.</summary>
    void OnResponseSent(string method, JsonElement parameters)
    {
    }

    /// <summary>One side discarded a message or failed to handle it, and the reason belongs in the log. Must not block.</summary>
    void OnDiscarded(string reason)
    {
    }
}
