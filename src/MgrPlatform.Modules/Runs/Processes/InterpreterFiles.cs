using System.Collections.Immutable;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>Where an interpreter looks for its configuration and data, as it has reported. The paths need not exist.</summary>
/// <param name="OpenSsl">The directory with openssl.cnf and the default CAs, and often with private keys. Null if it is not known.</param>
/// <param name="CertificateFile">A file of CAs that the interpreter was built to use instead of OpenSSL's.</param>
/// <param name="TimeZones">The directories that it searches for time zones.</param>
internal sealed record InterpreterFiles(string? OpenSsl, string? CertificateFile, ImmutableArray<string> TimeZones)
{
    public static InterpreterFiles Unknown { get; } = new(null, null, []);

    /// <param name="lines">Each is <c>openssl=PATH</c>, <c>certificates=PATH</c> or <c>zones=PATH</c>. Others are ignored.</param>
    public static InterpreterFiles Parse(IEnumerable<string> lines)
    {
        var paths = lines
            .Select(static line => line.Split('=', 2))
            .Where(static parts => parts is [_, ['/', _, ..]])
            .ToLookup(static parts => parts[0], static parts => parts[1]);
        return new InterpreterFiles(paths["openssl"].FirstOrDefault(), paths["certificates"].FirstOrDefault(), [.. paths["zones"]]);
    }
}
