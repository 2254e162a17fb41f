using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>A channel on which a request and its result can have a body.</summary>
internal interface IBodyChannel
{
    /// <returns>The result, and its body, which the caller disposes.</returns>
    /// <exception cref="ModuleCallException">The host refused or failed.</exception>
    ValueTask<(JsonElement Result, MessageBody Body)> CallAsync(
        string method, JsonObject parameters, MessageBody body, CancellationToken cancellationToken);
}
