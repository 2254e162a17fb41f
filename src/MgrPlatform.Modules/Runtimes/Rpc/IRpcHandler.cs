using System.Text.Json;

namespace MgrPlatform.Modules.Runtimes.Rpc;

/// <summary>Answers what the other side of a connection asks: the module's services in the daemon, a script in tests.</summary>
public interface IRpcHandler
{
    /// <summary>Answers a request.</summary>
    /// <exception cref="PluginSdk.ModuleCallException">The call is refused or failed; its errno and message form the response.</exception>
    ValueTask<RpcReply> CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken);

    /// <summary>Takes a notification. Must not block.</summary>
    void Notify(string method, JsonElement parameters);

    /// <summary>The result or error of a request is queued: whatever is sent from now on arrives after it. Must not block.</summary>
    void OnResponseSent(string method, JsonElement parameters)
    {
    }

    /// <summary>One side discarded a message, and there is no caller to report that to. Must not block.</summary>
    void OnDiscarded(string reason)
    {
    }
}
