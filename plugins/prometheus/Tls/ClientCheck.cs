using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Prometheus.Tls;

/// <summary>Accepts a client whose chain reaches any CA of <c>client_ca_file</c>, and logs the others at a limited rate.</summary>
internal sealed class ClientCheck(TimeProvider time, ILogger log)
{
    private const int MaxSubjectLength = 200;

    /// <summary>These only mean that the chain does not continue to a trusted root.</summary>
    private const X509ChainStatusFlags NoRoot = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private long? _loggedAt;
    private long _refused;

    /// <summary>Adds the check to the settings of one handshake, if they name CAs for clients.</summary>
    public SslServerAuthenticationOptions AddTo(SslServerAuthenticationOptions options, EndPoint? peer)
    {
        if (options.CertificateChainPolicy?.CustomTrustStore is { } authorities)
        {
            options.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                var isAccepted = errors == SslPolicyErrors.None
                    || (errors == SslPolicyErrors.RemoteCertificateChainErrors && chain is not null && Reaches(chain, authorities));
                if (!isAccepted)
                {
                    LogRefusal(peer, certificate, chain);
                }

                return isAccepted;
            };
        }

        return options;
    }

    /// <summary>
    /// .NET trusts only self-signed CAs, but checks signatures, dates and usages along the whole chain that it could build. An
    /// intermediate CA therefore counts if the part of the chain up to it has no other error.
    /// </summary>
    private static bool Reaches(X509Chain chain, X509Certificate2Collection authorities)
    {
        var valid = chain.ChainElements.TakeWhile(static link => link.ChainElementStatus.All(static one => (one.Status & ~NoRoot) == 0));
        var issuers = valid.Skip(1).Select(static link => link.Certificate.RawDataMemory);
        return issuers.Any(issuer => authorities.Any(authority => authority.RawDataMemory.Span.SequenceEqual(issuer.Span)));
    }

    private static string Describe(X509Certificate? certificate, X509Chain? chain)
    {
        if (certificate is null)
        {
            return "it sent no certificate";
        }

        // The client chooses this text.
        var subject = string.Concat(certificate.Subject.Where(static letter => !char.IsControl(letter)).Take(MaxSubjectLength));
        var faults = (chain?.ChainStatus ?? []).Where(static one => (one.Status & ~NoRoot) != 0).Select(static one => one.Status).ToList();
        return faults.Count == 0
            ? $"no CA in mgr/prometheus/client_ca_file has issued its certificate '{subject}'"
            : $"its certificate '{subject}' is not valid ({string.Join(", ", faults)})";
    }

    private void LogRefusal(EndPoint? peer, X509Certificate? certificate, X509Chain? chain)
    {
        lock (_gate)
        {
            _refused++;
            if (_loggedAt is not { } loggedAt || time.GetElapsedTime(loggedAt) >= LogInterval)
            {
                _loggedAt = time.GetTimestamp();
                log.LogWarning(
                    "Refused the client {Peer}: {Reason}. Refusals so far: {Count}; at most one is logged per minute",
                    peer, Describe(certificate, chain), _refused);
            }
        }
    }
}
