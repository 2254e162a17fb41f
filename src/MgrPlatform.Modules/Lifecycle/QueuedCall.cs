using System.Text.Json;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>A command or an HTTP request for a run. Both share its queue, its concurrency and its deadline.</summary>
/// <param name="Method">The method of the runner protocol.</param>
/// <param name="Name">What messages call it: a command's prefix, or a route's method and path.</param>
/// <param name="Write">Writes all parameters except <c>deadline_ms</c>.</param>
internal sealed record QueuedCall(string Method, string Name, Action<Utf8JsonWriter> Write)
{
    public HandlerName Handler => new(Method, Name);
}
