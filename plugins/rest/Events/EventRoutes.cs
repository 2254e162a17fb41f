using System.Text;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Events;

/// <summary>Cluster changes as server-sent events.</summary>
internal static class EventRoutes
{
    private const string ContentType = "text/event-stream";

    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);

    public static IEnumerable<RestRoute> Of(EventHub hub, TimeProvider time, CancellationToken stopping)
    {
        yield return new RestRoute("GET", RouteScope.Root + "/events", "Cluster changes as server-sent events", context =>
            StreamAsync(hub, context, time, stopping))
        {
            ContentType = ContentType,
            Query = new Dictionary<string, string> { ["type"] = "event type to send, such as health or clog; may be repeated" },
        };
    }

    private static async Task StreamAsync(EventHub hub, HttpContext context, TimeProvider time, CancellationToken stopping)
    {
        var caller = Caller.Of(context);
        var types = context.Request.Query["type"].OfType<string>().ToHashSet(StringComparer.Ordinal);
        if (types.Count == 0 || !types.All(ReadOnlyAccess.AllowsEvent))
        {
            caller.RequireFullKey("a stream that may include the cluster log (use ?type= to select other events)");
        }

        context.Response.ContentType = ContentType;
        context.Response.Headers.CacheControl = "no-store";
        if (HttpMethods.IsHead(context.Request.Method))
        {
            return;
        }

        using var listener = hub.Listen(caller, types);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            await WriteAsync(context, ": listening\n\n");
            while (listener.IsOpen && !ending.IsCancellationRequested)
            {
                if (listener.TryTake(out var text))
                {
                    await WriteAsync(context, text);
                }
                else if (!await listener.WaitAsync(KeepAliveInterval, time, ending.Token) && listener.IsOpen)
                {
                    await WriteAsync(context, ": still here\n\n");
                }
            }
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The client has disconnected, or the module is stopping.
        }
    }

    /// <summary>
    /// Stopping the module does not cancel a write, because Kestrel would reset the connection and the client would lose unread events. A
    /// client that reads nothing is disconnected at the server's shutdown timeout.
    /// </summary>
    private static async Task WriteAsync(HttpContext context, string text)
    {
        await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(text), context.RequestAborted);
        await context.Response.Body.FlushAsync(context.RequestAborted);
    }
}
