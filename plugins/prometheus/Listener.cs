using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using MgrPlatform.Plugins.Prometheus.Tls;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>Runs a server on the configured address, or records why it cannot.</summary>
/// <param name="tls">Null on a standby, which serves no metrics and, like Ceph's, does not use cephadm's certificate.</param>
/// <param name="isLastRun">The module is stopping, and not for a reload.</param>
internal sealed class Listener(
    ModuleHost host, MonitoringTls? tls, LastCertificate lastCertificate, RequestDelegate handler, Func<bool> isLastRun, ILogger log)
    : IAsyncDisposable
{
    private PlainServer? _server;
    private ServerCertificate? _certificate;
    private (string Address, int Port, CertificateFiles Files, bool CephadmWantsTls, Uri? Taken) _wanted;

    public Uri? Uri { get; private set; }

    public string? Problem { get; private set; }

    /// <param name="taken">An endpoint that is reserved for another server, or null.</param>
    /// <returns>Whether <see cref="Uri"/> or <see cref="Problem"/> has changed.</returns>
    public async Task<bool> FollowAsync(string address, int port, CertificateFiles files, Uri? taken, CancellationToken cancellationToken)
    {
        var wanted = (address, port, files, tls is not null && await tls.IsRequiredAsync(cancellationToken), taken);
        if (wanted == _wanted && Uri is not null && !await HaveClientAuthoritiesChangedAsync(cancellationToken))
        {
            return false;
        }

        var before = (Uri, Problem);
        await DisposeAsync();
        (_wanted, Uri) = (wanted, null); // If the start throws, the next call must not take the old server for running.
        try
        {
            (Uri, Problem) = (await StartAsync(cancellationToken), null);
        }
        catch (UnusableSettingsException error)
        {
            Problem = error.Message;
        }
        catch (CryptographicException error)
        {
            Problem = $"cephadm's secure_monitoring_stack or management gateway requires TLS, but there is no certificate: {error.Message}";
        }
        catch (Exception error) when (error is IOException or SocketException or ArgumentException or UriFormatException)
        {
            Problem = $"cannot listen on {address} port {port}: {error.GetBaseException().Message}; "
                + "change mgr/prometheus/server_port or mgr/prometheus/server_addr";
        }

        return before != (Uri, Problem);
    }

    public async ValueTask DisposeAsync()
    {
        await (_server?.DrainAsync(isLastRun) ?? Task.CompletedTask);
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _server = null;
    }

    /// <summary>
    /// Loads renewed certificates. New CAs for clients need a new server, because a client whose CA was removed would otherwise keep
    /// its connection.
    /// </summary>
    private async Task<bool> HaveClientAuthoritiesChangedAsync(CancellationToken cancellationToken)
    {
        var before = _certificate?.ClientAuthorities;
        await (_certificate?.RenewAsync(cancellationToken) ?? Task.CompletedTask);
        return before != _certificate?.ClientAuthorities;
    }

    private async Task<Uri?> StartAsync(CancellationToken cancellationToken)
    {
        var address = (await ListenAddress.ResolveAsync(_wanted.Address, cancellationToken))[0];
        var ownAddresses = (await ClusterSnapshot.ReadAsync(host, "mgr_ips", cancellationToken)).Items("ips").Select(static ip => $"{ip}");
        var shown = ListenAddress.IsAny(address) ? ownAddresses.FirstOrDefault(Dns.GetHostName()) : _wanted.Address;
        if (_wanted.Taken is { } taken && new UriBuilder(taken.Scheme, shown, _wanted.Port).Uri == taken)
        {
            return null;
        }

        _certificate = await LoadCertificateAsync([shown, Dns.GetHostName(), .. ownAddresses], cancellationToken);
        _server = new PlainServer(await ListenAsync(address, cancellationToken), _certificate, handler, log);
        return new UriBuilder(_certificate is null ? "http" : "https", shown, await _server.StartAsync()).Uri;
    }

    /// <summary>Returns null for plain HTTP. The operator's files take precedence over the certificate for cephadm.</summary>
    private async Task<ServerCertificate?> LoadCertificateAsync(string[] names, CancellationToken cancellationToken)
    {
        if (!_wanted.Files.HasCertificate && !_wanted.CephadmWantsTls)
        {
            return _wanted.Files.ClientAuthorities.Length == 0 || tls is null
                ? null
                : throw new UnusableSettingsException("mgr/prometheus/client_ca_file needs TLS; set mgr/prometheus/crt_file too");
        }

        var certificate = new ServerCertificate(_wanted.Files, lastCertificate, token => tls!.GetCertificateAsync(names, token), log);
        await certificate.LoadAsync(cancellationToken);
        return certificate;
    }

    /// <summary>A failure of this call is a <see cref="Problem"/> for the operator. Other failed calls are only retried.</summary>
    private async Task<Socket> ListenAsync(IPAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return await host.ListenAsync(new IPEndPoint(address, _wanted.Port), cancellationToken);
        }
        catch (ModuleCallException error)
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(-error.Errno));
        }
    }
}
