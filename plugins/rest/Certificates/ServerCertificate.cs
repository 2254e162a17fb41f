using System.Net.Security;
using System.Security.Cryptography;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Rest.Certificates;

/// <summary>The certificate for new TLS connections: the operator's files or the generated one. It follows renewals.</summary>
internal sealed class ServerCertificate(ModuleHost host, ServerSettings settings, ILogger log)
{
    // Polling also sees what a file watcher misses: a replaced symbolic link (certbot, Kubernetes) and network file systems.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private volatile SslStreamCertificateContext? _current;
    private CertificatePem? _loaded;

    /// <summary>Null until <see cref="LoadAsync"/> has succeeded.</summary>
    public SslStreamCertificateContext? Current => _current;

    /// <exception cref="UnusableSettingsException">The files hold no usable certificate. <see cref="Current"/> is unchanged.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        var files = $"{settings.CertificateFile} {settings.KeyFile}".Trim();
        var pem = files.Length > 0
            ? CertificatePem.Read(settings.CertificateFile, settings.KeyFile)
            : await GeneratedCertificate.GetAsync(host, settings.Host, cancellationToken);
        if (pem == _loaded)
        {
            return;
        }

        try
        {
            var loaded = pem.Load();
            (_current, _loaded) = (loaded, pem);
            log.LogInformation(
                "Using certificate {Subject}, valid until {Expiry:u}",
                loaded.TargetCertificate.Subject,
                loaded.TargetCertificate.NotAfter.ToUniversalTime());
        }
        catch (Exception error) when (error is CryptographicException or NotSupportedException)
        {
            throw new UnusableSettingsException(
                $"cannot load the certificate from {files}: {error.Message}; check mgr/rest/crt_file and mgr/rest/key_file");
        }
    }

    /// <summary>Loads each renewed certificate, until it is cancelled.</summary>
    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        var lastProblem = "";
        using var timer = new PeriodicTimer(PollInterval, host.Time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            try
            {
                await LoadAsync(cancellationToken);
                lastProblem = "";
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                if (error.Message != lastProblem)
                {
                    lastProblem = error.Message;
                    log.LogWarning("Keeping the current certificate: {Reason}", lastProblem);
                }
            }
        }
    }
}
