using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Prometheus.Tests;

/// <summary>What an operator reads about certificate files that cannot be used.</summary>
public sealed class CertificateMessageTests : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UtcNow.AddDays(-1);

    private readonly string _file = Path.GetTempFileName();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void An_Ed25519_certificate_is_reported_as_unsupported()
    {
        var name = new X500DistinguishedName("CN=server");
        var publicKey = new PublicKey(new Oid("1.3.101.112"), null, new AsnEncodedData(new byte[32]));
        using var certificate = new CertificateRequest(name, publicKey, HashAlgorithmName.SHA256)
            .Create(name, X509SignatureGenerator.CreateForECDsa(_key), Start, Start.AddDays(2), [1]);
        var pem = new CertificatePem(certificate.ExportCertificatePem(), _key.ExportPkcs8PrivateKeyPem());

        var error = Assert.Throws<CryptographicException>(pem.Load);

        Assert.Equal("Ed25519 and Ed448 keys are not supported; use an RSA or ECDSA key", error.Message);
    }

    [Fact]
    public async Task An_unreadable_file_is_reported_only_if_it_stays_so()
    {
        using var certificate = new CertificateRequest("CN=server", _key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(Start, Start.AddDays(2));
        var log = new WarningLog();
        var server = new ServerCertificate(
            new CertificateFiles(_file, "", "", "crt_file"), new LastCertificate(), static _ => throw new InvalidOperationException(), log);
        for (var swaps = 0; swaps < 2; swaps++)
        {
            await File.WriteAllTextAsync(_file, $"{certificate.ExportCertificatePem()}\n{_key.ExportPkcs8PrivateKeyPem()}", Token);
            await server.RenewAsync(Token);
            File.Delete(_file);
            await server.RenewAsync(Token);
            await server.RenewAsync(Token);
        }

        Assert.Empty(log.Warnings);
        await server.RenewAsync(Token);
        Assert.Contains($"cannot read {_file}", Assert.Single(log.Warnings), StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _key.Dispose();
        File.Delete(_file);
    }

    private sealed class WarningLog : ILogger
    {
        public List<string> Warnings { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                Warnings.Add(formatter(state, exception));
            }
        }
    }
}
