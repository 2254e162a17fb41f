using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace MgrPlatform.Script.Bindings;

/// <summary>Creates the HTTP client for one request. Direct requests that trust the system's CAs share their connections.</summary>
internal static class HttpClients
{
    private static readonly Lazy<SocketsHttpHandler> Direct = new(static () => NewHandler(followsRedirects: false));
    private static readonly Lazy<SocketsHttpHandler> Following = new(static () => NewHandler(followsRedirects: true));

    /// <returns>A client that the caller disposes when the request has ended.</returns>
    public static HttpMessageInvoker For(HttpRoute route)
    {
        if (route is { Proxy: "", Ca: "" })
        {
            return new HttpMessageInvoker((route.FollowsRedirects ? Following : Direct).Value, disposeHandler: false);
        }

        var proxy = route.Proxy is "" ? null : ProxyAt(new Uri(route.Proxy));
        var policy = route.Ca is "" ? null : PolicyTrusting(route.Ca);
        var handler = NewHandler(route.FollowsRedirects);
        handler.UseProxy = proxy is not null;
        handler.Proxy = proxy;
        handler.SslOptions.CertificateChainPolicy = policy;
        return new HttpMessageInvoker(handler);
    }

    private static SocketsHttpHandler NewHandler(bool followsRedirects) => new()
    {
        AllowAutoRedirect = followsRedirects, UseCookies = false, UseProxy = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    };

    private static WebProxy ProxyAt(Uri url)
    {
        // Without the password, because .NET puts the address into its error messages.
        var proxy = new WebProxy(new Uri($"{url.Scheme}://{url.Authority}"));
        if (url.UserInfo.Length > 0)
        {
            var login = url.UserInfo.Split(':', 2);
            proxy.Credentials = new NetworkCredential(
                Uri.UnescapeDataString(login[0]), Uri.UnescapeDataString(login.ElementAtOrDefault(1) ?? ""));
        }

        return proxy;
    }

    private static X509ChainPolicy PolicyTrusting(string pem)
    {
        // Node does not check revocation or download missing certificates either.
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.ImportFromPem(pem);
        return policy;
    }
}
