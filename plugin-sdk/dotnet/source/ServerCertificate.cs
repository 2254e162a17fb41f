using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins;

/// <summary>The certificates for new TLS connections, which follow renewals.</summary>
/// <param name="fallback">Supplies the certificate if the operator has named no file for it.</param>
internal sealed class ServerCertificate(
    CertificateFiles files, LastCertificate last, Func<CancellationToken, Task<CertificatePem>> fallback, ILogger log)
{
    // A sandbox hides a replaced file until the manager has reloaded the module, which takes a few seconds.
    private const int UnreportedFailedReads = 2;

    // Polling also sees what a file watcher misses: a replaced symbolic link (certbot, Kubernetes) and network file systems.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private volatile Loaded? _current;
    private string _lastProblem = "";
    private int _failedReads;

    /// <summary>The PEM text of the CAs for clients that is in use, or null.</summary>
    public string? ClientAuthorities => _current?.Pem.ClientAuthorities;

    /// <summary>Returns the settings for one handshake. <see cref="LoadAsync"/> must have succeeded.</summary>
    public SslServerAuthenticationOptions CreateOptions()
    {
        var current = _current ?? throw new InvalidOperationException("no certificate is loaded");
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = current.Server };
        if (current.ClientAuthorities is { } authorities)
        {
            options.ClientCertificateRequired = true;
            options.AllowTlsResume = false; // A resumed session would outlive the removal of its CA.
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,

                // A client's certificate must not make this process fetch the URLs that it names.
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        return options;
    }

    /// <exception cref="UnusableSettingsException">The files are unusable. The previous certificates stay in use.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        var supplied = files.HasCertificate ? null : await fallback(cancellationToken);
        try
        {
            var pem = (supplied ?? CertificatePem.Read(files.Certificate, files.Key)) with
            {
                ClientAuthorities = files.ClientAuthorities.Length > 0 ? CertificatePem.ReadFile(files.ClientAuthorities) : null,
            };
            _failedReads = 0;
            UseOrKeepLast(pem);
        }
        catch (IOException error)
        {
            _failedReads++;
            throw new UnusableSettingsException($"{error.Message}; check {files.Options}, and the file's permissions");
        }
        catch (Exception error) when (error is CryptographicException or NotSupportedException)
        {
            throw new UnusableSettingsException(Describe(error));
        }
    }

    /// <summary>Loads a renewed certificate if there is one. A failure is logged once.</summary>
    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            await LoadAsync(cancellationToken);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            if (_failedReads is 0 or > UnreportedFailedReads)
            {
                WarnOnce(error.Message);
            }
        }
    }

    /// <summary>Loads each renewed certificate, until it is cancelled.</summary>
    public async Task FollowAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(PollInterval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            await RenewAsync(cancellationToken);
        }
    }

    private void UseOrKeepLast(CertificatePem pem)
    {
        try
        {
            Use(pem);
            _lastProblem = "";
        }
        catch (CryptographicException error) when (last.Find(files) is { } previous)
        {
            Use(previous with { ClientAuthorities = pem.ClientAuthorities });
            WarnOnce(Describe(error));
        }
    }

    private void Use(CertificatePem pem)
    {
        if (pem == _current?.Pem)
        {
            return;
        }

        _current = new Loaded(pem, pem.Load(), LoadClientAuthorities(pem));
        if (files.HasCertificate)
        {
            last.Remember(files, pem);
        }

        var leaf = _current.Server.TargetCertificate;
        log.LogInformation("Using certificate {Subject}, valid until {Expiry:u}", leaf.Subject, leaf.NotAfter.ToUniversalTime());
    }

    private string Describe(Exception error)
    {
        var names = $"{files.Certificate} {files.Key}".Trim();
        return $"cannot load the certificate from {names}: {error.Message}; check {files.Options}";
    }

    private void WarnOnce(string problem)
    {
        if (problem != _lastProblem)
        {
            _lastProblem = problem;
            log.LogWarning("Keeping the current certificate: {Reason}", problem);
        }
    }

    private X509Certificate2Collection? LoadClientAuthorities(CertificatePem pem)
    {
        if (pem.ClientAuthorities is null)
        {
            return null;
        }

        X509Certificate2Collection authorities = [];
        authorities.ImportFromPem(pem.ClientAuthorities);
        return authorities.Count > 0
            ? authorities
            : throw new UnusableSettingsException($"{files.ClientAuthorities} has no PEM certificate; check {files.Options}");
    }

    private sealed record Loaded(CertificatePem Pem, SslStreamCertificateContext Server, X509Certificate2Collection? ClientAuthorities);
}
