using System.Net;
using System.Net.Sockets;
using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Rest.Keys;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>Kestrel with this module's limits, routes and error handling. An instance can be started only once.</summary>
internal sealed class RestServer : IAsyncDisposable
{
    private const int MaxBodyBytes = 1024 * 1024;
    private const int MaxConnections = 2500;
    private static readonly TimeSpan HeaderLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(2);

    private readonly WebApplication _app;
    private readonly DrainingTransport _transport;

    private RestServer(WebApplication app, DrainingTransport transport) => (_app, _transport) = (app, transport);

    /// <summary>The bound port, which the system chooses if port 0 was requested.</summary>
    public int Port => ((IPEndPoint)_transport.EndPoint).Port;

    public static async Task<RestServer> StartAsync(
        Socket socket, ServerCertificate? certificate, IEnumerable<RestRoute> routes, Gatekeeper gatekeeper, ILogger log,
        ConsoleFiles console)
    {
        var connections = new ConnectionLimiter(MaxConnections, TimeProvider.System, log);
        var transport = new DrainingTransport(socket);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IConnectionListenerFactory>(transport);
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.Services.Configure<HostOptions>(static options => options.ShutdownTimeout = StopLimit);
        builder.Logging.AddProvider(new ModuleLogProvider(log)).SetMinimumLevel(LogLevel.Warning)
            .AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None) // Otherwise it creates an activity for each request.
            .AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None); // A failed start is reported by its exception.
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = MaxBodyBytes;
            kestrel.Limits.RequestHeadersTimeout = HeaderLimit;
            kestrel.Limits.KeepAliveTimeout = TimeSpan.FromMinutes(1);
            kestrel.Listen(transport.EndPoint, listen =>
            {
                listen.Protocols = HttpProtocols.Http1AndHttp2;
                listen.Use(next => connection => connections.AcceptAsync(connection, next));
                if (certificate is not null)
                {
                    listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(certificate.CreateOptions()) });
                }
            });
        });
        var app = builder.Build();
        app.Use(transport.HandleAsync);
        app.Use((context, next) => GuardAsync(context, next, gatekeeper, console, log));

        // After authentication, so that a client without a key cannot keep its connection from being closed.
        app.Use(connections.HandleAsync);
        app.UseRouting();
        foreach (var route in routes)
        {
            string[] methods = route.Method switch
            {
                "GET" => ["GET", "HEAD"],
                RestRoute.OtherMethods => [],
                _ => [route.Method],
            };
            app.MapMethods(route.Path, methods, context => HandleAsync(route, context));
        }

        var server = new RestServer(app, transport);
        try
        {
            await app.StartAsync(); // Cancelling it would drop the connections that have waited for this run.
            return server;
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="DrainingTransport.DrainAsync"/>
    public Task DrainAsync(Func<bool> isUrgent) => _transport.DrainAsync(isUrgent);

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(StopLimit);
        await _app.StopAsync(limit.Token);
        await _app.DisposeAsync();
    }

    private static Task HandleAsync(RestRoute route, HttpContext context)
    {
        if (!ReadOnlyAccess.Allows(route))
        {
            Caller.Of(context).RequireFullKey(context.Request.Path);
        }

        return route.Handler(context);
    }

    private static async Task GuardAsync(
        HttpContext context, RequestDelegate next, Gatekeeper gatekeeper, ConsoleFiles console, ILogger log)
    {
        try
        {
            context.Response.Headers.XContentTypeOptions = "nosniff";
            if (HttpMethods.IsHead(context.Request.Method))
            {
                // Over HTTP/2, Kestrel sends what is written to BodyWriter even for HEAD, which is a protocol error.
                context.Response.Body = Stream.Null;
            }

            if (HealthPath.TryServe(context) || await console.TryServeAsync(context) || !gatekeeper.Check(context))
            {
                return;
            }

            await next(context);
            if (!context.Response.HasStarted && Unrouted(context) is { } detail)
            {
                await Responses.WriteProblemAsync(context, context.Response.StatusCode, detail, 0);
            }
        }
        catch (ProblemException problem) when (!context.Response.HasStarted)
        {
            await Responses.WriteProblemAsync(context, problem.Status, problem.Message, problem.Errno, problem.Stdout);
        }
        catch (ModuleCallException refused) when (!context.Response.HasStarted)
        {
            await Responses.WriteProblemAsync(context, HttpStatus.OfErrno(refused.Errno), refused.Message, refused.Errno);
        }
        catch (Microsoft.AspNetCore.Http.BadHttpRequestException bad) when (!context.Response.HasStarted)
        {
            await Responses.WriteProblemAsync(context, bad.StatusCode, bad.Message, 0);
        }
        catch (Exception error) when (error is OperationCanceledException or IOException && context.RequestAborted.IsCancellationRequested)
        {
            // The client has left.
        }
        catch (Exception error) when (!context.Response.HasStarted)
        {
            log.LogError(error, "{Method} {Path} failed", context.Request.Method, context.Request.Path);
            var detail = $"internal error; for details, run: {gatekeeper.Cli} module logs rest";
            await Responses.WriteProblemAsync(context, StatusCodes.Status500InternalServerError, detail, 0);
        }
    }

    private static string? Unrouted(HttpContext context) => context.Response.StatusCode switch
    {
        StatusCodes.Status405MethodNotAllowed =>
            $"{context.Request.Method} is not allowed for this path; allowed methods: {context.Response.Headers.Allow}",
        StatusCodes.Status404NotFound => $"path {context.Request.Path} not found; see /api/v2/openapi.json for all paths",
        _ => null,
    };

    /// <summary>The module is stopped by its manager: the server must not listen for signals of its own.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
