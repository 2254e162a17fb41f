using MgrPlatform.PluginSdk.Hosting.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Lets ASP.NET Core execute the IResult of a route, on a response in memory.</summary>
internal static class AspNetResult
{
    public static async Task<RouteResponse> ExecuteAsync(
        object result, RouteRequest request, ReplyLimit limit, CancellationToken cancellationToken)
    {
        using var body = new ReplyBuffer(limit);
        var context = new DefaultHttpContext
        {
            RequestServices = ResultServices.Instance,
            RequestAborted = cancellationToken,
            Request = { Method = request.Method },
            Response = { Body = body },
        };
        foreach (var (name, value) in request.Headers)
        {
            context.Request.Headers[name] = value;
        }

        await ((IResult)result).ExecuteAsync(context).ConfigureAwait(false);
        await context.Response.CompleteAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested(); // ASP.NET Core ends a canceled body early without an error.

        var response = new RouteResponse(context.Response.StatusCode, body.ToArray() is { Length: > 0 } bytes ? bytes : null);
        context.Response.ContentLength = null; // The server that sends the response sets it.
        foreach (var (name, values) in context.Response.Headers)
        {
            response.Headers[name] = values.ToString();
        }

        return response;
    }

    private sealed class ResultServices : IServiceProvider
    {
        private readonly IOptions<JsonOptions> _json = Options.Create(new JsonOptions());

        private ResultServices() => WriteContract.Configure(_json.Value.SerializerOptions);

        public static ResultServices Instance { get; } = new();

        public object? GetService(Type serviceType) => serviceType switch
        {
            _ when serviceType == typeof(IOptions<JsonOptions>) => _json,
            _ when serviceType == typeof(ILoggerFactory) => NullLoggerFactory.Instance,
            _ => null,
        };
    }
}
