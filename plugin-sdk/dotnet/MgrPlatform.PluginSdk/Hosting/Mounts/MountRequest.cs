using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>Passes one request of the host through an ASP.NET Core application.</summary>
internal sealed class MountRequest : IHttpRequestLifetimeFeature
{
    // Room for the features that ASP.NET Core adds.
    private const int FeatureCapacity = 20;

    private readonly JsonElement _parameters;
    private readonly RouteBodies _bodies;
    private readonly ILogger _log;
    private readonly CancellationToken _cancelled;
    private readonly ResponseHead _head = new();
    private readonly ResponseSender _sender;

    public MountRequest(JsonElement parameters, RouteBodies bodies, ILogger log, CancellationToken cancellationToken)
    {
        (_parameters, _bodies, _log, _cancelled) = (parameters, bodies, log, cancellationToken);
        _sender = new ResponseSender(_head);
        RequestAborted = _sender.Aborted;
    }

    public Task<(JsonObject Result, MessageBody Body)> Response => _sender.Response;

    public CancellationToken RequestAborted { get; set; }

    public void Abort() => Abort(new ModuleCallException(-ErrorCode.InputOutput, "the module's application has aborted the request"));

    public void Abort(ModuleCallException reason)
    {
        _sender.Disconnect();
        _sender.Fail(reason);
    }

    /// <summary>It never throws, and always ends the response.</summary>
    public async Task ProcessAsync<TContext>(IHttpApplication<TContext> application)
        where TContext : notnull
    {
        _bodies.Began = Stopwatch.GetTimestamp();
        using var link = _cancelled.UnsafeRegister(static sender => ((ResponseSender)sender!).Disconnect(), _sender);
        using var writer = new ResponseWriter(_head, _sender);
        (TContext? context, Exception? failure) = (default, null);
        var hasContext = false;
        try
        {
            (context, hasContext) = (application.CreateContext(CreateFeatures(writer)), true);
            await application.ProcessRequestAsync(context).ConfigureAwait(false);
            await writer.CompleteAsync().ConfigureAwait(false);
        }
        catch (Exception error)
        {
            await ReportAsync(failure = error).ConfigureAwait(false);
        }

        if (_sender.Aborted.IsCancellationRequested)
        {
            // ASP.NET Core ends a canceled body early without an error, so the response must not count as complete.
            _sender.Fail(Cancelled());
        }

        await _head.RunCompletedAsync(LogFailure).ConfigureAwait(false);
        try
        {
            if (hasContext)
            {
                application.DisposeContext(context!, failure);
            }
        }
        catch (Exception error)
        {
            LogFailure(error);
        }
    }

    private static ModuleCallException Cancelled() => new(-ErrorCode.Canceled, "the request was cancelled");

    /// <summary>Decodes everything but <c>%2F</c>, as Kestrel does.</summary>
    private static string Decode(string path)
    {
        try
        {
            return PathString.FromUriComponent(path).Value ?? "";
        }
        catch (InvalidOperationException error)
        {
            throw new BadHttpRequestException("The path contains a null character.", error);
        }
    }

    private FeatureCollection CreateFeatures(ResponseWriter writer)
    {
        var mount = _parameters.GetProperty("mount");
        var (root, path) = (Replies.Text(mount, "base") ?? "", Replies.Text(mount, "path") ?? "/");
        var query = Replies.Text(mount, "query") is { Length: > 0 } text ? $"?{text}" : "";
        var headers = new HeaderDictionary();
        foreach (var (name, value) in Replies.Pairs(_parameters, "headers"))
        {
            headers[name] = value;
        }

        var body = new RequestBody(_bodies.Request, headers.ContentLength);
        var features = new FeatureCollection(FeatureCapacity);
        features.Set<IHttpRequestFeature>(new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http11,
            Scheme = Replies.Text(mount, "scheme") ?? "",
            Method = Replies.Text(_parameters, "method") ?? "",
            PathBase = Decode(root),
            Path = Decode(path),
            QueryString = query,
            RawTarget = root + path + query,
            Headers = headers,
            Body = body,
        });
        features.Set<IHttpRequestBodyDetectionFeature>(body);
        features.Set<IHttpMaxRequestBodySizeFeature>(body);
        features.Set<IHttpBodyControlFeature>(body);
        features.Set<IHttpRequestLifetimeFeature>(this);
        features.Set<IHttpResponseFeature>(_head);
        features.Set<IHttpResponseBodyFeature>(writer);
        CallerAuthentication.SetUser(features, _parameters);
        return features;
    }

    private async Task ReportAsync(Exception error)
    {
        var isAborted = _sender.Aborted.IsCancellationRequested;
        if (error is OperationCanceledException or IOException && (isAborted || _bodies.Request.Pipe?.Failure is not null))
        {
            _sender.Fail(Cancelled()); // The client has left, or its upload is incomplete. That is no fault of the module.
        }
        else if (error is BadHttpRequestException refused && !_head.HasStarted)
        {
            _head.Replace(refused.StatusCode);
            await _sender.CompleteAsync().ConfigureAwait(false);
        }
        else
        {
            var failure = Failures.WithTrace(error) ?? error as ModuleCallException ?? Failures.ToCallException(error, _cancelled);
            if (isAborted || !await _sender.FailAfterFlushAsync(failure).ConfigureAwait(false))
            {
                LogFailure(error);
            }
        }
    }

    /// <summary>For an exception that the host will not see. The path is left out, because it can hold a secret.</summary>
    private void LogFailure(Exception error) => _log.LogError(
        error, "A request to the application at {Mount} failed after its response had ended", Replies.Text(_parameters, "route"));
}
