using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace MgrPlatform.Plugins.Prometheus.Tls;

/// <summary>Adds TLS to a Kestrel endpoint that was created without a host.</summary>
internal static class TlsListening
{
    /// <summary>Kestrel's TLS layer needs internal services that only a host registers. This host is never started.</summary>
    private static readonly Lazy<IServiceProvider> Services = new(static () =>
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        return builder.Build().Services;
    });

    public static void Use(ListenOptions listen, ServerCertificate certificate, ClientCheck clients)
    {
        listen.KestrelServerOptions.ApplicationServices = Services.Value;
        listen.Protocols = HttpProtocols.Http1;
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            OnConnection = handshake => new(clients.AddTo(certificate.CreateOptions(), handshake.Connection.RemoteEndPoint)),
        });
    }
}
