using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.Requests;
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
        object result, RouteRequest request, ModuleHost host, ConfiguredJson? json, CancellationToken cancellationToken)
    {
        using var body = new ReplyBuffer(host.ReplyLimit);
        var context = new DefaultHttpContext
        {
            RequestServices = json is null ? ResultServices.Default : new ResultServices(json.Responses),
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

    private sealed class ResultServices(JsonOptions json) : IServiceProvider
    {
        private readonly IOptions<JsonOptions> _json = Options.Create(json);

        public static ResultServices Default { get; } = CreateDefault();

        public object? GetService(Type serviceType) => serviceType switch
        {
            _ when serviceType == typeof(IOptions<JsonOptions>) => _json,
            _ when serviceType == typeof(ILoggerFactory) => NullLoggerFactory.Instance,
            _ => null,
        };

        private static ResultServices CreateDefault()
        {
            var json = new JsonOptions();
            WriteContract.Configure(json.SerializerOptions);
            return new ResultServices(json);
        }
    }
}
