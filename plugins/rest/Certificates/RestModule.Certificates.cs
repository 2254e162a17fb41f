using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Rest.Certificates;

namespace MgrPlatform.Plugins.Rest;

/// <summary>The commands that concern the generated certificate.</summary>
public sealed partial class RestModule
{
    private GeneratedCertificate? _generated;

    private GeneratedCertificate Generated => LazyInitializer.EnsureInitialized(ref _generated, () => new GeneratedCertificate(Host, Log));

    /// <summary>Prints the file that clients trust.</summary>
    [ModuleCommand("rest cert show", Permission = "r", Description = "Print the PEM certificates that clients of the REST API must trust")]
    public Task<CommandReply> ShowCertificateAsync(CancellationToken cancellationToken) => WithGeneratedCertificateAsync(async () =>
    {
        await Generated.GetAsync(Names(), cancellationToken);
        var (certificates, usesAuthority) = Generated.ReadTrusted();
        return CommandReply.Success(
            certificates,
            usesAuthority ? "" : "the CA is not in use yet; when all clients trust this file, run 'ceph rest cert use-ca'");
    });

    /// <summary>Switches from the self-signed certificate to one that the CA has signed.</summary>
    [ModuleCommand(
        "rest cert use-ca",
        Permission = Admin,
        Description = "Replace the self-signed certificate with one from the cluster's CA, which clients must trust first")]
    public Task<CommandReply> UseAuthorityAsync(CancellationToken cancellationToken) => WithGeneratedCertificateAsync(async () =>
        CommandReply.Success(
            "",
            await Generated.UseAuthorityAsync(Names(), cancellationToken)
                ? "new connections get a certificate from the CA within 5 seconds; the private key is unchanged"
                : "the CA is already in use"));

    private async Task<CommandReply> WithGeneratedCertificateAsync(Func<Task<CommandReply>> run)
    {
        if (!Ssl || Settings().Files.HasCertificate)
        {
            var reason = Ssl ? "it serves the one in mgr/rest/crt_file and mgr/rest/key_file" : "mgr/rest/ssl is false";
            return CommandReply.Failure(ErrorCode.Invalid, $"rest uses no generated certificate, because {reason}");
        }

        try
        {
            return await run();
        }
        catch (UnusableSettingsException unusable)
        {
            return CommandReply.Failure(ErrorCode.InputOutput, unusable.Message);
        }
    }
}
