using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MgrPlatform.PluginSdk.Hosting.Responses;

/// <summary>Lets ASP.NET Core execute the IResult of a route.</summary>
internal static class AspNetResult
{
    /// <summary>Returns as soon as the body has become a stream. A result that aborts its response cancels the token source.</summary>
    public static async Task<RouteResponse> ExecuteAsync(
        object returned, RouteRequest request, ModuleHost host, ConfiguredJson? json, CancellationTokenSource aborted)
    {
        var result = (IResult)returned;
        var whole = new ReplyBuffer(host.ReplyLimit);
        var context = new DefaultHttpContext
        {
            RequestServices = json is null ? ResultServices.Default : new ResultServices(json.Responses),
            Request = { Method = request.Method },
        };
        var body = new ResultBody(context.Response, whole) { IsFinished = !MayStream(result) };
        context.Features.Set<IHttpRequestLifetimeFeature>(new Lifetime(aborted));
        context.Features.Set<IHttpResponseBodyFeature>(new BodyFeature(body));
        foreach (var (name, value) in request.Headers)
        {
            context.Request.Headers[name] = value;
        }

        // On another thread, because a synchronous write waits for the client, which does not have the headers yet.
        var writing = body.IsFinished ? WriteAsync(result, context, body) : Task.Run(() => WriteAsync(result, context, body));
        await Task.WhenAny(writing, body.Started).ConfigureAwait(false);
        if (body.Started.IsCompleted)
        {
            return ResponseOf(context.Response, new StreamedBody(await body.Started.ConfigureAwait(false), writing));
        }

        await writing.ConfigureAwait(false);
        return ResponseOf(context.Response, whole.Length > 0 ? (object)whole.Written : null);
    }

    /// <summary>ASP.NET Core's other results have a whole value, although they flush while they write it.</summary>
    private static bool MayStream(IResult result) => result switch
    {
        INestedHttpResult nested => MayStream(nested.Result),
        FileStreamHttpResult or PhysicalFileHttpResult or PushStreamHttpResult => true,
        _ when result.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(ServerSentEventsResult<>) =>
            true,
        _ => result.GetType().Assembly != typeof(Results).Assembly,
    };

    private static async Task WriteAsync(IResult result, HttpContext context, ResultBody body)
    {
        var executing = result.ExecuteAsync(context);
        if (RouteHeaderRules.IsEventStream(context.Response.ContentType))
        {
            body.Start(); // The first event may take hours.
        }

        await executing.ConfigureAwait(false);
        body.IsFinished = true;
        await context.Response.CompleteAsync().ConfigureAwait(false);
        context.RequestAborted.ThrowIfCancellationRequested(); // ASP.NET Core ends a canceled body early without an error.
    }

    private static RouteResponse ResponseOf(HttpResponse written, object? body)
    {
        var response = new RouteResponse(written.StatusCode, body);
        foreach (var (name, values) in written.Headers)
        {
            response.Headers[name] = values.ToString();
        }

        return response;
    }

    private sealed class Lifetime(CancellationTokenSource aborted) : IHttpRequestLifetimeFeature
    {
        public CancellationToken RequestAborted { get; set; } = aborted.Token;

        public void Abort() => _ = aborted.CancelAsync();
    }

    private sealed class BodyFeature(ResultBody body) : StreamResponseBodyFeature(body)
    {
        /// <summary>The base class would write parts of 16 KiB, which cost several times as much.</summary>
        public override async Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken)
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0) { Position = offset };
            var sending = body.Start()?.CopyFromAsync(file, count ?? file.Length - offset, cancellationToken)
                ?? base.SendFileAsync(path, offset, count, cancellationToken);
            await sending.ConfigureAwait(false);
        }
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
