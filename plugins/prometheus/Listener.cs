using System.Net;
using System.Net.Sockets;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>Keeps a server where the options want one, or knows why there is none.</summary>
internal sealed class Listener(ModuleHost host, RequestDelegate handler, ILogger log) : IAsyncDisposable
{
    private PlainServer? _server;
    private (string Address, int Port, bool WantsTls, Uri? Taken) _wanted;

    public Uri? Uri { get; private set; }

    public string? Problem { get; private set; }

    /// <param name="taken">Where it must not listen.</param>
    /// <returns>Whether <see cref="Uri"/> or <see cref="Problem"/> has changed.</returns>
    public async Task<bool> FollowAsync(string address, int port, Uri? taken, CancellationToken cancellationToken)
    {
        var secure = await host.Options.GetOfModuleAsync("cephadm", "secure_monitoring_stack", cancellationToken);
        var wanted = (address, port, secure is "true" or "True" or "1", taken);
        if (wanted == _wanted && Uri is not null)
        {
            return false;
        }

        var before = (Uri, Problem);
        await DisposeAsync();
        _wanted = wanted;
        try
        {
            (Uri, Problem) = _wanted.WantsTls
                ? (null, "cephadm's secure_monitoring_stack requires TLS, which this module lacks; use Ceph's prometheus module")
                : (await StartAsync(cancellationToken), (string?)null);
        }
        catch (Exception error) when (error is IOException or SocketException or ArgumentException or UriFormatException)
        {
            Uri = null;
            Problem = $"cannot listen on {address} port {port}: {error.GetBaseException().Message}; "
                + "change mgr/prometheus/server_port or mgr/prometheus/server_addr";
        }

        return before != (Uri, Problem);
    }

    public async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _server = null;
    }

    private async Task<Uri?> StartAsync(CancellationToken cancellationToken)
    {
        var address = _wanted.Address is "" or "::" ? (Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any)
            : IPAddress.TryParse(_wanted.Address, out var given) ? given
            : (await Dns.GetHostAddressesAsync(_wanted.Address, cancellationToken))[0];
        var shown = address.Equals(IPAddress.IPv6Any) || address.Equals(IPAddress.Any)
            ? (await ClusterSnapshot.ReadAsync(host, "mgr_ips", cancellationToken)).Items("ips").Select(static ip => $"{ip}")
                .FirstOrDefault(Dns.GetHostName())
            : _wanted.Address;
        if (new UriBuilder("http", shown, _wanted.Port).Uri == _wanted.Taken)
        {
            return null;
        }

        _server = new PlainServer(new IPEndPoint(address, _wanted.Port), handler, log);
        return new UriBuilder("http", shown, await _server.StartAsync(cancellationToken)).Uri;
    }
}
