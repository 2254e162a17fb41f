using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>The bodies of requests for a runner without frames, which gets them inside JSON.</summary>
internal static class JsonBodies
{
    // Escapes can make a text six times as long, which a larger body has no room for.
    private const int MaxTextBytes = 2 << 20;

    /// <summary>Adds a whole body to the parameters of <c>route</c>.</summary>
    public static Action<Utf8JsonWriter> Add(Action<Utf8JsonWriter> writeParameters, MessageBody body) => writer =>
    {
        writeParameters(writer);
        var bytes = body.Bytes.Span;
        var isText = bytes.Length <= MaxTextBytes && Utf8.IsValid(bytes);
        writer.WriteString("body", isText ? bytes : []);
        if (!isText)
        {
            writer.WriteBase64String("body_base64", bytes);
        }
    };

    /// <param name="declarations">The valid result of <c>initialize</c>.</param>
    public static IEnumerable<string> FindStreamedRoutes(JsonElement declarations) =>
        declarations.TryGetProperty("routes", out var routes) && routes.ValueKind == JsonValueKind.Array
            ? routes.EnumerateArray().Where(static route => route.TryGetProperty("max_body_bytes", out _)).Select(static route =>
                $"the route '{route.GetProperty("path")}' has max_body_bytes, but gets at most 1 MiB, because streams need a runner "
                    + "that declares 'frames' in hello")
            : [];
}
