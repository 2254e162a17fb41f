using System.Net;
using System.Net.Security;
using MgrPlatform.Plugins.Prometheus.Tls;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>Kestrel with one handler, and nothing else of ASP.NET.</summary>
internal sealed class PlainServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private const int MaxConnections = 100;

    private readonly KestrelServer _kestrel;
    private readonly ConnectionLimiter _connections;
    private readonly RequestDelegate _handler;
    private readonly ILogger _log;

    public PlainServer(IPEndPoint place, SslStreamCertificateContext? certificate, RequestDelegate handler, ILogger log)
    {
        (_handler, _log) = (handler, log);
        _connections = new ConnectionLimiter(MaxConnections, TimeProvider.System, log);
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.Limits.MaxRequestBodySize = 0;
        options.Limits.MaxResponseBufferSize = 512 * 1024;
        options.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(10);
        options.Listen(place, listen =>
        {
            listen.Use(next => connection =>
            {
                // Kestrel takes the end of the input for a disconnect, but a client may close its sending side and still read (nc -N).
                connection.ConnectionClosed = CancellationToken.None;
                return _connections.AcceptAsync(connection, next);
            });
            if (certificate is not null)
            {
                TlsListening.Use(listen, certificate);
            }
        });
        var transport = new SocketTransportFactory(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
        _kestrel = new KestrelServer(Options.Create(options), transport, NullLoggerFactory.Instance);
    }

    /// <returns>The port that it listens on.</returns>
    public async Task<int> StartAsync(CancellationToken cancellationToken)
    {
        await _kestrel.StartAsync(this, cancellationToken);
        return new Uri(_kestrel.Features.Get<IServerAddressesFeature>()!.Addresses.First()).Port;
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => _connections.HandleAsync(context, _handler);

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
    }
}
