using System.Collections.Immutable;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>The files that a sandbox's paths named, and the CA certificates that existed, at one moment.</summary>
internal sealed class GrantedFiles(string[] paths, CaFiles certificates)
{
    public static GrantedFiles None { get; } = new([], CaFiles.None);

    private ImmutableArray<(string Path, Posix.FileIdentity Identity)> Files { get; } =
        [.. paths.Concat(certificates.Files).Select(static path => (path, Posix.IdentityOf(path)))];

    private HashSet<string> Certificates => certificates.Files;

    public GrantedFiles Refresh() => new(paths, certificates.Refresh());

    public bool IsSameAs(GrantedFiles other) => Files.SequenceEqual(other.Files);

    /// <summary>The paths that now name a file which they did not name earlier.</summary>
    public IEnumerable<string> NewSince(GrantedFiles earlier) =>
        Files.Except(earlier.Files).Where(static file => file.Identity != default).Select(static file => file.Path);

    /// <summary>The CA files that no longer qualify, for example because a private key was appended. A rule outlasts that.</summary>
    public IEnumerable<string> WithdrawnSince(GrantedFiles earlier) => earlier.Certificates.Except(Certificates);
}
