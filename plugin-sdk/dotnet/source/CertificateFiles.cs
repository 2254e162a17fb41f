namespace MgrPlatform.Plugins;

/// <summary>The operator's PEM files. An empty name means that the option is not set.</summary>
/// <param name="Options">The names of the options, for error messages.</param>
internal sealed record CertificateFiles(string Certificate, string Key, string ClientAuthorities, string Options)
{
    public bool HasCertificate => Certificate.Length > 0 || Key.Length > 0;
}
