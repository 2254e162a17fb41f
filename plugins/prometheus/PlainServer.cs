using System.Net;
using System.Net.Sockets;
using MgrPlatform.Plugins.Prometheus.Tls;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>Kestrel with one handler, and nothing else of ASP.NET.</summary>
internal sealed class PlainServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private const int MaxConnections = 100;

    private readonly KestrelServer _kestrel;
    private readonly DrainingTransport _transport;
    private readonly ConnectionLimiter _connections;
    private readonly RequestDelegate _handler;
    private readonly ILogger _log;

    public PlainServer(Socket socket, ServerCertificate? certificate, RequestDelegate handler, ILogger log)
    {
        (_handler, _log) = (handler, log);
        _connections = new ConnectionLimiter(MaxConnections, TimeProvider.System, log);
        _transport = new DrainingTransport(socket);
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.Limits.MaxRequestBodySize = 0;
        options.Limits.MaxResponseBufferSize = 512 * 1024;
        options.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(10);
        options.Listen(_transport.EndPoint, listen =>
        {
            listen.Use(next => connection =>
            {
                // Kestrel takes the end of the input for a disconnect, but a client may close its sending side and still read (nc -N).
                connection.ConnectionClosed = CancellationToken.None;
                return _connections.AcceptAsync(connection, next);
            });
            if (certificate is not null)
            {
                TlsListening.Use(listen, certificate, new ClientCheck(TimeProvider.System, log));
            }
        });
        _kestrel = new KestrelServer(Options.Create(options), _transport, NullLoggerFactory.Instance);
    }

    /// <returns>The port that it listens on.</returns>
    public async Task<int> StartAsync()
    {
        await _kestrel.StartAsync(this, CancellationToken.None); // Cancelling it would drop the connections that have waited.
        return ((IPEndPoint)_transport.EndPoint).Port;
    }

    /// <inheritdoc cref="DrainingTransport.DrainAsync"/>
    public Task DrainAsync(Func<bool> isUrgent) => _transport.DrainAsync(isUrgent);

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) =>
        _transport.HandleAsync(context, request => _connections.HandleAsync(request, _handler));

    /// <summary>
    /// After an exception, Kestrel has aborted the response, so a client cannot mistake partial metrics for complete ones.
    /// </summary>
    public void DisposeContext(HttpContext context, Exception? exception)
    {
        if (exception is not (null or OperationCanceledException))
        {
            _log.LogError(exception, "A request failed");
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _kestrel.StopAsync(limit.Token);
        _kestrel.Dispose();
        await _transport.DisposeAsync();
    }
}
