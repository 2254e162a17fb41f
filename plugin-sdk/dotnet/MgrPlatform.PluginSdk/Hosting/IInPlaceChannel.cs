using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>A channel that lets a caller read a result in the channel's own buffer, which saves the copy of a large one.</summary>
internal interface IInPlaceChannel
{
    /// <summary>Calls <paramref name="read"/> on the thread that reads the channel. It must neither wait nor keep the element.</summary>
    ValueTask<T> CallAsync<T>(string method, JsonObject parameters, Func<JsonElement, T> read, CancellationToken cancellationToken);
}
