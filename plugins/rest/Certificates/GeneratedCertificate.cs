using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Rest.Certificates;

/// <summary>
/// The certificate that all managers share, in the module's store. The stored certificate itself shows whether the cluster uses a CA,
/// so a manager never changes what clients trust because of what another version has written.
/// </summary>
/// <remarks>
/// A new certificate and its private key are one transaction, so a private key without a certificate means that the operator has removed
/// the certificate. The CA is stored before that transaction. ceph-mon can accept a late transaction of a replaced manager, and one with
/// its own CA would replace the CA that clients already trust.
/// </remarks>
internal sealed class GeneratedCertificate(ModuleHost host, ILogger log)
{
    private const string CertificateKey = "crt";
    private const string PrivateKeyKey = "key"; // A secret: never logged, never returned.
    private const string Organization = "O=MgrPlatform";

    // Clients need the new file after this renewal, so it happens late.
    private static readonly TimeSpan RenewSelfSignedBefore = TimeSpan.FromDays(30);

    // Clients do not notice this renewal, so it happens early.
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(180);
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CreationTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private Task _updating = Task.CompletedTask;
    private string _lastWarning = "";

    private CertificatePem Stored => new(host.Store.Get(CertificateKey) ?? "", host.Store.Get(PrivateKeyKey) ?? "");

    /// <summary>Returns the certificate, after creating or renewing it. A renewal does not wait long for the monitors.</summary>
    /// <exception cref="UnusableSettingsException">There is no certificate, and none can be stored.</exception>
    public async Task<CertificatePem> GetAsync(ServerNames names, CancellationToken cancellationToken)
    {
        try
        {
            var timeout = IsUsable(Stored) ? RenewalTimeout : CreationTimeout;
            await BeginUpdate(names, isSwitch: false).WaitAsync(timeout, host.Time, cancellationToken);
            return Stored;
        }
        catch (Exception error) when (error is TimeoutException or ModuleCallException or UnusableSettingsException)
        {
            var (pem, reason) = (Stored, error is TimeoutException ? "the monitors have not stored it yet" : error.Message);
            if (!IsUsable(pem))
            {
                throw new UnusableSettingsException($"cannot create a certificate: {reason}");
            }

            WarnOnce($"Cannot renew the certificate: {reason}");
            return pem;
        }
    }

    /// <summary>Lets the CA sign the server's key.</summary>
    /// <returns>False if it has already done so.</returns>
    public async Task<bool> UseAuthorityAsync(ServerNames names, CancellationToken cancellationToken)
    {
        var wasSigned = FindIssuerKey() is not null;
        while (FindIssuerKey() is null)
        {
            await BeginUpdate(names, isSwitch: true).WaitAsync(cancellationToken);
        }

        return !wasSigned;
    }

    /// <summary>The PEM certificates that a client must trust. Before the switch to the CA, they are valid for both sides of it.</summary>
    public (string Certificates, bool UsesAuthority) ReadTrusted()
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(Stored.Chain);
        var usesAuthority = FindIssuerKey() is not null;
        List<string> trusted = [.. chain.Skip(usesAuthority && chain.Count > 1 ? 1 : 0).Select(static one => one.ExportCertificatePem())];
        if (!usesAuthority && CertificateAuthority.FindNewest(host.Store) is { } next)
        {
            trusted.Add(next.Certificate);
        }

        return (string.Concat(trusted.Select(static pem => pem + "\n")), usesAuthority);
    }

    private static X509Certificate2? Parse(Func<X509Certificate2> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private static X509Certificate2? ParseWithKey(CertificatePem pem) => Parse(() => X509Certificate2.CreateFromPem(pem.Chain, pem.Key));

    private static bool IsUsable(CertificatePem pem)
    {
        using var certificate = ParseWithKey(pem);
        return certificate is not null;
    }

    private string? FindIssuerKey()
    {
        using var certificate = Parse(() => X509Certificate2.CreateFromPem(Stored.Chain));
        return certificate is null ? null : CertificateAuthority.StoreKeyOfIssuer(certificate);
    }

    /// <summary>An update is never cancelled or repeated while it waits, so a monitor outage does not pile up writes.</summary>
    private Task BeginUpdate(ServerNames names, bool isSwitch)
    {
        lock (_gate)
        {
            return _updating = _updating.IsCompleted ? UpdateAsync(names, isSwitch) : _updating;
        }
    }

    private async Task UpdateAsync(ServerNames names, bool isSwitch)
    {
        using var stored = ParseWithKey(Stored);
        if (stored is null)
        {
            await CreateAsync(names);
        }
        else if (CertificateAuthority.StoreKeyOfIssuer(stored) is null && !isSwitch)
        {
            await KeepWithoutAuthorityAsync(stored, names);
        }
        else if (isSwitch || IsDue(stored, RenewBefore) || stored.NotBefore.ToUniversalTime() > host.Time.GetUtcNow().UtcDateTime)
        {
            await IssueAsync(stored.PublicKey, names, kept: isSwitch ? ServerProfile.NamesOf(stored) : []);
        }
        else if (names.Required.Except(ServerProfile.NamesOf(stored)).Any() || ServerProfile.HasFinalDot(stored)
            || IsInFuture(CertificateAuthority.Find(host.Store, FindIssuerKey()!)))
        {
            await IssueAsync(stored.PublicKey, names, kept: ServerProfile.NamesOf(stored));
        }
    }

    private async Task CreateAsync(ServerNames names)
    {
        if (host.Store.Get(CertificateKey) is null && host.Store.Get(PrivateKeyKey) is not null)
        {
            // This is the way to revoke a leaked key. The old certificate would stay valid as long as clients trust its CA.
            log.LogWarning("mgr/rest/crt was removed, so the CA and the private key are replaced; clients need the new CA");
            await CertificateAuthority.RemoveAllAsync(host.Store);
            await host.Store.RemoveAsync(PrivateKeyKey, CancellationToken.None);
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var chain = await SignAsync(new PublicKey(key), names, kept: []);
        await host.Store.TransactAsync(
            async store =>
            {
                await store.SetAsync(CertificateKey, chain, CancellationToken.None);
                await store.SetAsync(PrivateKeyKey, key.ExportPkcs8PrivateKeyPem(), CancellationToken.None);
            },
            CancellationToken.None);
    }

    private async Task IssueAsync(PublicKey key, ServerNames names, string[] kept) =>
        await host.Store.SetAsync(CertificateKey, await SignAsync(key, names, kept), CancellationToken.None);

    private async Task<string> SignAsync(PublicKey key, ServerNames names, string[] kept)
    {
        var authority = FindIssuerKey() is { } issuer
            ? CertificateAuthority.Find(host.Store, issuer) ?? throw new UnusableSettingsException(
                $"its CA in mgr/rest/{issuer} is missing, damaged or of a later format; restore that key or upgrade mgrp, "
                    + "or replace the CA with 'ceph config-key rm mgr/rest/crt'")
            : await FindOrCreateAuthorityAsync();
        if (IsInFuture(authority))
        {
            log.LogWarning(
                "The CA's certificate was not valid before {Start:u}, so it is replaced; until then, clients need the output of "
                    + "'ceph rest cert show'",
                authority.ValidFrom);
            authority = await authority.StartEarlierAsync(host.Store);
        }

        return authority.Issue(key, [.. names.Required, .. await ListManagersAsync(), .. kept], host.Time.GetUtcNow());
    }

    /// <summary>Clients trust this very certificate, so it is replaced only if it expires or lacks the active manager's address.</summary>
    private async Task KeepWithoutAuthorityAsync(X509Certificate2 stored, ServerNames names)
    {
        var present = ServerProfile.NamesOf(stored);
        var isDue = IsDue(stored, RenewSelfSignedBefore);
        using var key = stored.Subject.Contains(Organization, StringComparison.Ordinal) ? stored.GetECDsaPrivateKey() : null;
        if (key is not null && (isDue || (ServerProfile.Normalize(names.Host) is { } own && !present.Contains(own))))
        {
            var request = new CertificateRequest($"CN={Dns.GetHostName()},{Organization}", key, HashAlgorithmName.SHA256);
            ServerProfile.AddTo(request, [.. names.Required, .. await ListManagersAsync(), .. present]);
            var now = host.Time.GetUtcNow();
            using var created = request.CreateSelfSigned(now - ServerProfile.ClockTolerance, now + ServerProfile.Lifetime);
            await host.Store.SetAsync(CertificateKey, created.ExportCertificatePem(), CancellationToken.None);
            log.LogWarning("Replaced the self-signed certificate, so clients need the new file; 'ceph rest cert use-ca' prevents this");
        }
        else if (isDue)
        {
            await IssueAsync(stored.PublicKey, names, present); // Only its issuer can renew a certificate that the operator has stored.
        }
        else if (names.Service.Except(present).ToList() is [_, ..] missing)
        {
            WarnOnce($"The certificate lacks {string.Join(", ", missing)}, and is kept because clients trust it; "
                + "give them the output of 'ceph rest cert show', and then run 'ceph rest cert use-ca'");
        }

        await FindOrCreateAuthorityAsync(); // Clients can then get it before the switch.
    }

    private async Task<CertificateAuthority> FindOrCreateAuthorityAsync() =>
        CertificateAuthority.FindNewest(host.Store) ?? await CertificateAuthority.CreateAsync(host.Store, host.Time.GetUtcNow());

    private bool IsInFuture(CertificateAuthority? authority) => authority?.ValidFrom > host.Time.GetUtcNow().UtcDateTime;

    private bool IsDue(X509Certificate2 certificate, TimeSpan margin) =>
        certificate.NotAfter.ToUniversalTime() - margin <= host.Time.GetUtcNow().UtcDateTime;

    /// <summary>The host names and listen addresses of the known managers, so that most failovers need no new certificate.</summary>
    private async Task<List<string>> ListManagersAsync()
    {
        List<string> names = [];
        try
        {
            foreach (var (daemon, hostname) in await new ClusterView(host).HostnamesAsync(CancellationToken.None))
            {
                if (daemon.Split('.', 2) is ["mgr", var id])
                {
                    var address = host.Options.FindCommon($"{id}/server_addr") ?? host.Options.FindCommon("server_addr") ?? "";
                    names.AddRange([hostname, ServerSettings.HostOf(address) ?? hostname]);
                }
            }
        }
        catch (ModuleCallException error)
        {
            log.LogInformation("Cannot list the managers, so each adds its name when it becomes active: {Reason}", error.Message);
        }

        return names;
    }

    private void WarnOnce(string warning)
    {
        if (Interlocked.Exchange(ref _lastWarning, warning) != warning)
        {
            log.LogWarning("{Warning}", warning);
        }
    }
}
