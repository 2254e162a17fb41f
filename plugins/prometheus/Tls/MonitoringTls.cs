using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Prometheus.Tls;

/// <summary>
/// Decides whether the Prometheus that cephadm deploys expects HTTPS, and provides a certificate that it trusts. Ceph 20.2 has
/// orchestrator commands for both. Ceph 18.2 has only the option, and trusts the CA in this module's store.
/// </summary>
internal sealed class MonitoringTls(ModuleHost host)
{
    private const string SecurityCommand = "orch get-security-config";
    private const string CertificateCommand = "orch certmgr generate-certificates";

    // Each request for a certificate is a line in the audit log.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    private volatile Orchestrator _orchestrator = Orchestrator.Unknown;
    private volatile bool _orchestratorRequiresTls;
    private CertificatePem? _certificate;
    private (long At, string Reason)? _failure;

    private enum Orchestrator
    {
        Unknown,
        WithoutCertificates,
        WithCertificates,
    }

    /// <summary>Asks cephadm, which also requires TLS while a management gateway runs. A failed request changes nothing.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (!await UsesCephadmAsync(cancellationToken))
        {
            _orchestratorRequiresTls = false;
            return;
        }

        // An unknown command would count as a change and be written to the audit log, so look before sending it.
        if (_orchestrator == Orchestrator.Unknown)
        {
            var commands = (await SendAsync(new JsonObject { ["prefix"] = "get_command_descriptions" }, cancellationToken)).Output;
            _orchestrator = commands.Contains("\"get-security-config\"", StringComparison.Ordinal) ? Orchestrator.WithCertificates
                : commands.Contains("\"orch\"", StringComparison.Ordinal) ? Orchestrator.WithoutCertificates
                : Orchestrator.Unknown;
        }

        if (_orchestrator == Orchestrator.WithCertificates)
        {
            var reply = await SendAsync(new JsonObject { ["prefix"] = SecurityCommand }, cancellationToken);
            if (Parse(reply).At("security_enabled").ValueKind is (JsonValueKind.True or JsonValueKind.False) and var enabled)
            {
                _orchestratorRequiresTls = enabled == JsonValueKind.True;
            }
        }
    }

    public async Task<bool> IsRequiredAsync(CancellationToken cancellationToken) =>
        _orchestratorRequiresTls
        || await host.Options.GetOfModuleAsync("cephadm", "secure_monitoring_stack", cancellationToken) is "true" or "True" or "1";

    /// <param name="names">The host names and addresses of this manager.</param>
    /// <exception cref="CryptographicException">No certificate is available; the message gives the reason.</exception>
    public async Task<CertificatePem> GetCertificateAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        if (_certificate is not null)
        {
            return _certificate;
        }

        if (_failure is var (at, reason) && host.Time.GetElapsedTime(at) < RetryInterval)
        {
            throw new CryptographicException(reason);
        }

        if (_orchestrator == Orchestrator.Unknown && await UsesCephadmAsync(cancellationToken))
        {
            throw new CryptographicException("the orchestrator module is not running yet");
        }

        try
        {
            return _certificate = _orchestrator == Orchestrator.WithCertificates
                ? await RequestCertificateAsync(cancellationToken)
                : await new StoredAuthority(host.Store, host.Time).IssueAsync(names, cancellationToken);
        }
        catch (Exception error) when (error is CryptographicException or ModuleCallException)
        {
            _failure = (host.Time.GetTimestamp(), error.Message);
            throw new CryptographicException(error.Message, error);
        }
    }

    private static JsonElement Parse(CommandReply reply)
    {
        try
        {
            return reply.IsSuccess ? JsonElement.Parse(reply.Output) : default;
        }
        catch (JsonException)
        {
            return default;
        }
    }

    private async Task<bool> UsesCephadmAsync(CancellationToken cancellationToken) =>
        (await ClusterSnapshot.ReadAsync(host, "mgr_map", cancellationToken)).Items("modules")
            .Any(static name => name.ValueEquals("cephadm"));

    private async Task<CertificatePem> RequestCertificateAsync(CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = CertificateCommand, ["module_name"] = "prometheus" };
        var reply = await SendAsync(command, cancellationToken);
        var issued = Parse(reply);
        if (issued.Text("cert").Length == 0)
        {
            var cause = reply.IsSuccess ? "returned no certificate" : $"failed: {reply.Status}";
            throw new CryptographicException($"'ceph {CertificateCommand} prometheus' {cause}");
        }

        // An unusable reply must fail here, so that it is requested again.
        using var _ = X509Certificate2.CreateFromPem(issued.Text("cert"), issued.Text("key"));
        return new CertificatePem(issued.Text("cert"), issued.Text("key"));
    }

    private ValueTask<CommandReply> SendAsync(JsonObject command, CancellationToken cancellationToken) =>
        host.SendCommandAsync(CephTarget.Mgr, command, cancellationToken);
}
